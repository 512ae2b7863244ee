// The live picture: one WHIP session (RFC 9725) after another, for as long as there is a stream.

import { type Access, request } from '../kit/request';
import { hasWebRtc, isConnected } from '../kit/site';
import type { UnitState } from './contact';
import { encodingFor, stepAfter } from './rules';

const OFFER_TIMEOUT_MS = 15_000;
const CONNECT_TIMEOUT_MS = 12_000;
/** A session that carries nothing for so long is replaced. The browser itself would wait 30 s. */
const STALL_TIMEOUT_MS = 6_000;

export class Uplink {
  /** Sessions in a row that have carried nothing although the site answers. */
  failures = 0;
  private stream: MediaStream | null = null;
  private peer: RTCPeerConnection | null = null;
  private senders: Record<string, RTCRtpSender> = {};
  /** By `performance.now()`. */
  private deadlineMs = 0;
  private hasCarried = false;
  private lossesMs: number[] = [];
  private hangingUp: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly access: Access,
    private readonly onChange: () => void,
    private readonly onDisplaced: () => void,
  ) {}

  get isSupported() {
    return hasWebRtc();
  }

  get isConnected() {
    return this.peer !== null && isConnected(this.peer);
  }

  /** A running session goes on with the new tracks. */
  send(stream: MediaStream) {
    this.stream = stream;
    for (const track of stream.getTracks()) {
      const replaced = this.senders[track.kind]?.replaceTrack(track) ?? Promise.reject();
      replaced.catch(() => this.close());
    }
  }

  stop() {
    if (this.peer) {
      this.hangingUp = request(this.access, 'whip', {
        method: 'DELETE',
        timeoutMs: STALL_TIMEOUT_MS,
      });
    }
    [this.stream, this.failures, this.lossesMs] = [null, 0, []];
    this.close();
  }

  /** Takes each answer of the site. */
  follow(state: UnitState) {
    if (!this.stream || !this.isSupported) return;
    if (this.isConnected && state.is_sending) {
      [this.failures, this.hasCarried] = [0, true];
      this.deadlineMs = performance.now() + STALL_TIMEOUT_MS;
    } else if (this.peer && performance.now() > this.deadlineMs) {
      if (this.hasCarried) this.lossesMs = [performance.now(), ...this.lossesMs.slice(0, 1)];
      else this.failures += 1;
      this.close();
    }
    if (this.peer) return void this.limit(state.kbit_s).catch(() => {});
    const step = stepAfter(this.lossesMs, performance.now(), state.is_sending);
    if (step === 'yield') this.onDisplaced();
    if (step !== 'connect') return;
    // From now on, what the node receives may be this page's own again.
    this.lossesMs = this.lossesMs.slice(0, 1);
    void this.connect(this.stream, state.kbit_s);
  }

  private close() {
    this.peer?.close();
    [this.peer, this.senders, this.hasCarried] = [null, {}, false];
  }

  /** All codecs are offered. The node takes H.264, and VP8 only from a mobile that has none. */
  private async connect(stream: MediaStream, kbitS: number) {
    // Chromium before 72 has transceivers only when it is asked.
    const settings = { bundlePolicy: 'max-bundle', sdpSemantics: 'unified-plan' } as const;
    const peer = new RTCPeerConnection(settings);
    [this.peer, this.deadlineMs] = [peer, Infinity];
    peer.addEventListener('connectionstatechange', this.onChange);
    peer.addEventListener('iceconnectionstatechange', this.onChange);
    try {
      for (const track of stream.getTracks()) {
        const init: RTCRtpTransceiverInit = { direction: 'sendonly', streams: [stream] };
        this.senders[track.kind] = peer.addTransceiver(track, init).sender;
      }
      const offer = await peer.createOffer();
      await peer.setLocalDescription(offer);
      // The end of the last session must not overtake this offer.
      await this.hangingUp;
      if (this.peer !== peer) return;
      const { status, text } = await request(this.access, 'whip', {
        method: 'POST',
        type: 'application/sdp',
        body: offer.sdp,
        timeoutMs: OFFER_TIMEOUT_MS,
      });
      if (status !== 201) throw new Error(`the offer was answered with ${status}`);
      await peer.setRemoteDescription({ type: 'answer', sdp: text });
      this.deadlineMs = performance.now() + CONNECT_TIMEOUT_MS;
      this.limit(kbitS).catch(() => {});
    } catch {
      if (this.peer !== peer) return;
      this.failures += 1;
      this.close();
    }
  }

  private async limit(kbitS: number) {
    const sender = this.senders.video;
    if (!sender?.track) return;
    const { width = 0, height = 0 } = sender.track.getSettings();
    const wanted = encodingFor(kbitS, Math.min(width, height));
    const parameters = sender.getParameters();
    const now = parameters.encodings?.[0];
    const isSet =
      now?.maxBitrate === wanted.maxBitrate &&
      now.scaleResolutionDownBy === wanted.scaleResolutionDownBy;
    if (isSet) return;
    parameters.encodings = [{ ...now, ...wanted }];
    await sender.setParameters(parameters);
  }
}
