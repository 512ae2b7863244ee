// The unit's side of talk-back: a line that is connected while the node says that a dispatcher
// wants to talk. The node answers the call; the page only carries the sound.

import { ask, stateOf } from '../kit/site';

const CONNECT_TIMEOUT_MS = 8_000;
const BROKEN = ['disconnected', 'failed', 'closed'];

/** `muted`: the browser plays nothing until the page is tapped. */
export type TalkState = 'idle' | 'connecting' | 'talking' | 'muted';

export interface TalkOptions {
  token: string;
  onChange: (state: TalkState) => void;
}

interface Line {
  peer: RTCPeerConnection;
  sender: RTCRtpSender;
  beganMs: number;
}

const isConnected = ({ peer }: Line) => ['connected', 'completed'].includes(stateOf(peer));

function isBroken(line: Line): boolean {
  // When the node ends a line, only DTLS says so at once.
  if (BROKEN.includes(stateOf(line.peer)) || line.sender.transport?.state === 'closed') return true;
  return !isConnected(line) && performance.now() - line.beganMs > CONNECT_TIMEOUT_MS;
}

export class TalkBack {
  private readonly speaker = new Audio();
  private line: Line | null = null;
  private isMuted = false;
  private state: TalkState = 'idle';

  constructor(private readonly options: TalkOptions) {}

  /** Call it within a tap: browsers let an element sound that was started by one. */
  unlock(): void {
    const mark = (isMuted: boolean) => {
      this.isMuted = isMuted;
      this.report();
    };
    Promise.resolve(this.speaker.play()).then(
      () => mark(false),
      (error: Error) => mark(error.name === 'NotAllowedError'),
    );
  }

  /** Call it with each state that the node tells. A broken line is replaced; its call goes on. */
  follow(isWanted: boolean, microphone: MediaStreamTrack | null): void {
    if (!isWanted || microphone === null) return this.stop();
    if (this.line !== null && isBroken(this.line)) this.stop();
    if (this.line === null) void this.connect(microphone);
    else if (this.line.sender.track !== microphone) {
      this.line.sender.replaceTrack(microphone).catch(() => this.stop());
    }
  }

  stop(): void {
    this.line?.peer.close();
    this.line = null;
    this.report();
  }

  private async connect(microphone: MediaStreamTrack): Promise<void> {
    let line: Line | null = null;
    try {
      const peer = new RTCPeerConnection({ bundlePolicy: 'max-bundle' });
      line = { peer, sender: peer.addTrack(microphone), beganMs: performance.now() };
      this.line = line;
      this.report();
      peer.addEventListener('connectionstatechange', () => this.report());
      peer.addEventListener('iceconnectionstatechange', () => this.report());
      peer.addEventListener('track', ({ track }) => {
        this.speaker.srcObject = new MediaStream([track]);
        this.unlock();
      });
      const offer = await peer.createOffer();
      await peer.setLocalDescription(offer);
      const authorization = `Bearer ${this.options.token}`;
      const headers = { authorization, 'content-type': 'application/sdp' };
      const sdp = await ask('field/talk', { method: 'POST', headers, body: offer.sdp });
      await peer.setRemoteDescription({ type: 'answer', sdp });
    } catch {
      // The next state that wants a line tries again.
      if (this.line === line) this.stop();
    }
  }

  private report(): void {
    let state: TalkState = this.line === null ? 'idle' : 'connecting';
    if (this.line !== null && isConnected(this.line)) state = this.isMuted ? 'muted' : 'talking';
    if (state === this.state) return;
    this.state = state;
    this.options.onChange(state);
  }
}
