// A camera or a screen on its way to the node: in two layers where the browser can, and at the
// rates that the node asks for.

import type { Presence } from './presence';
import { encodingsFor, isLayered, type Sent } from './rules';
import { Session } from './session';
import type { SendRates } from './types';

const LAYERS = [{ rid: 's', scaleResolutionDownBy: 4 }, { rid: 'l', scaleResolutionDownBy: 1 }];
const LIMIT_RETRY_DELAY_MS = 2_000;

export class Sender {
  readonly session: Session;
  private sender: RTCRtpSender | null = null;
  private track: MediaStreamTrack | null = null;
  private isLayered = false;
  /** What the encoder was last told. */
  private limits = '';
  private limitAtMs = 0;

  constructor(private readonly sent: Sent, presence: Presence, onChange: () => void) {
    this.session = new Session(sent, presence, (peer) => this.prepare(peer), onChange);
  }

  /** `rates`: `null` ends the session. Without a track it waits, as while the camera is changed. */
  follow(track: MediaStreamTrack | null, rates: SendRates | null) {
    const { session } = this;
    const isNew = track !== null && track !== this.track;
    this.track = track ?? this.track;
    if (isNew && session.peer) this.replace(track);
    session.follow(rates !== null && (track !== null || session.peer !== null));
    if (track && rates && session.facts.isConnected) void this.limit(track, rates);
  }

  private replace(track: MediaStreamTrack) {
    const { session } = this;
    const { peer } = session;
    if (this.isLayered !== isLayered(track.getSettings())) return session.follow(false);
    this.sender?.replaceTrack(track).catch(() => session.peer === peer && session.fail());
  }

  private prepare(peer: RTCPeerConnection) {
    const { track } = this;
    if (!track) return;
    const add = (init: RTCRtpTransceiverInit) => (
      peer.addTransceiver(track, { direction: 'sendonly', ...init }).sender
    );
    [this.isLayered, this.limits, this.limitAtMs] = [isLayered(track.getSettings()), '', 0];
    try {
      this.sender = add(this.isLayered ? { sendEncodings: LAYERS } : {});
    } catch {
      this.sender = add({});
    }
  }

  private async limit(track: MediaStreamTrack, rates: SendRates) {
    const [{ sender }, { width, height }] = [this, track.getSettings()];
    const limits = JSON.stringify([width, height, rates]);
    if (!sender || limits === this.limits || performance.now() < this.limitAtMs) return;
    this.limitAtMs = Infinity;
    try {
      const parameters = sender.getParameters();
      const before = parameters.encodings ?? [];
      const wanted = encodingsFor(this.sent, { width, height }, rates, before.length);
      parameters.encodings = wanted.map((encoding, index) => ({ ...before[index], ...encoding }));
      // A busy mobile would otherwise shrink the picture until only the small layer is left.
      if (before.length > 1) parameters.degradationPreference = 'maintain-resolution';
      await sender.setParameters(parameters);
      if (sender === this.sender) [this.limits, this.limitAtMs] = [limits, 0];
    } catch {
      this.limitAtMs = performance.now() + LIMIT_RETRY_DELAY_MS;
    }
  }
}
