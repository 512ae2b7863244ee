// One WebRTC session with the node, from offer to end. It offers at once and gathers no
// candidates: the node says in its answer where it listens, and learns from the first
// packet where the browser is. It does not try again; whoever wants it does.

import { farewell, offer } from './api';

const CONNECT_MS = 10_000;
/** A link that hiccups comes back within this, or is given up. */
const PATIENCE_MS = 4_000;

/** Where the session is ended. */
export async function connect(pc: RTCPeerConnection, path: string): Promise<string> {
  await pc.setLocalDescription();
  const { sdp, session } = await offer(path, pc.localDescription?.sdp ?? '');
  try {
    await pc.setRemoteDescription({ type: 'answer', sdp });
  } catch (error) {
    farewell(session);
    throw error;
  }
  return session;
}

/** Puts codecs of a kind before all others, where this browser lets us choose. */
export function prefer(transceiver: RTCRtpTransceiver, kind: 'audio' | 'video', codec: string) {
  const all = RTCRtpReceiver.getCapabilities(kind)?.codecs ?? [];
  const wanted = all.filter((one) => one.mimeType.toLowerCase() === codec);
  if (wanted.length === 0 || !('setCodecPreferences' in transceiver)) return;
  transceiver.setCodecPreferences([...wanted, ...all.filter((one) => !wanted.includes(one))]);
}

/** Waits until it is over: failed, silent for too long, or told to stop. */
export function over(
  pc: RTCPeerConnection, stop: AbortSignal, up: () => void, connectMs = CONNECT_MS,
): Promise<void> {
  return new Promise((resolve) => {
    let timer = setTimeout(end, connectMs);
    function end() {
      clearTimeout(timer);
      pc.removeEventListener('connectionstatechange', look);
      stop.removeEventListener('abort', end);
      resolve();
    }
    function look() {
      if (pc.connectionState === 'connected') {
        clearTimeout(timer);
        up();
      } else if (pc.connectionState === 'disconnected') {
        clearTimeout(timer);
        timer = setTimeout(end, PATIENCE_MS);
      } else if (pc.connectionState === 'failed' || pc.connectionState === 'closed') end();
    }
    pc.addEventListener('connectionstatechange', look);
    stop.addEventListener('abort', end);
    if (stop.aborted) end();
    else look();
  });
}

/** A pause that can be cut short. */
export function pause(ms: number, stop: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      stop.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    stop.addEventListener('abort', end);
    if (stop.aborted) end();
  });
}
