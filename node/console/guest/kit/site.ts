// Requests and WebRTC towards the site. Addresses are relative to the page, `/g/{site}/PAGE`, so
// they are the same through an edge and on a site's own Wi-Fi.

import { Obstacle, within } from './obstacle';

const ANSWER_TIMEOUT_MS = 15_000;
const CONNECT_TIMEOUT_MS = 8_000;

export type Transport = 'udp' | 'tcp';

/** Returns the answer's text. */
export function ask(address: string, request: RequestInit = {}): Promise<string> {
  const answered = async () => {
    const response = await fetch(address, { cache: 'no-store', ...request });
    if (!response.ok) throw new Obstacle(response.status === 429 ? 'busy' : 'unavailable');
    return response.text();
  };
  return within(ANSWER_TIMEOUT_MS, 'offline', answered()).catch((error) => {
    throw error instanceof Obstacle ? error : new Obstacle('offline');
  });
}

/** The description without the candidates of the other transport (RFC 8839, section 5.1). */
function onlyBy(transport: Transport, sdp: string): string {
  const transportOf = (line: string) => /^a=candidate:\S+ \d+ (\S+)/.exec(line)?.[1]?.toLowerCase();
  const kept = sdp.split('\n').filter((line) => (transportOf(line) ?? transport) === transport);
  if (!kept.some(transportOf)) throw new Obstacle('notOffered');
  return kept.join('\n');
}

/** Older browsers tell only the state of ICE, without that of DTLS. */
export const stateOf = (peer: RTCPeerConnection): string => (
  peer.connectionState ?? peer.iceConnectionState
);

export const hasWebRtc = () => Boolean(window.RTCPeerConnection?.prototype.addTransceiver);

export const isConnected = (peer: RTCPeerConnection) => ['connected', 'completed'].includes(stateOf(peer));

function connected(peer: RTCPeerConnection): Promise<void> {
  return within(CONNECT_TIMEOUT_MS, 'blocked', new Promise((resolve, reject) => {
    const look = () => {
      if (isConnected(peer)) resolve();
      if (stateOf(peer) === 'failed') reject(new Obstacle('blocked'));
    };
    peer.addEventListener('connectionstatechange', look);
    peer.addEventListener('iceconnectionstatechange', look);
    look();
  }));
}

/** Connects by one transport alone, and hangs up. */
export async function tryTransport(address: string, transport: Transport): Promise<void> {
  const peer = new RTCPeerConnection({ bundlePolicy: 'max-bundle' });
  try {
    peer.addTransceiver('audio');
    const offer = await peer.createOffer();
    await peer.setLocalDescription(offer);
    const headers = { 'content-type': 'application/sdp' };
    const answer = await ask(address, { method: 'POST', headers, body: offer.sdp });
    await peer.setRemoteDescription({ type: 'answer', sdp: onlyBy(transport, answer) });
    await connected(peer);
  } finally {
    peer.close();
  }
}
