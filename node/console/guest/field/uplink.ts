// The live picture: one WHIP session (RFC 9725) after another, for as long as there is a stream.

import { type Access, request } from '../kit/request';
import { hasWebRtc, isConnected } from '../kit/site';
import type { UnitState } from './contact';
import { encodingFor, senderOf } from './rules';

const OFFER_TIMEOUT_MS = 15_000;
const CONNECT_TIMEOUT_MS = 12_000;
/** A session that carries nothing for so long is replaced. The browser itself would wait 30 s. */
const STALL_TIMEOUT_MS = 6_000;

const PAGE_KEY = 'weir.field.page';

/** It outlives a reload, after which the site still holds the session of this same mobile. */
function pageNumber(): number {
  const drawn = 1 + Math.floor(Math.random() * 2 ** 31);
  try {
    const kept = Number(sessionStorage.getItem(PAGE_KEY)) || drawn;
    sessionStorage.setItem(PAGE_KEY, String(kept));
    return kept;
  } catch {
    return drawn;
  }
}

export class Uplink {
  readonly page = pageNumber();
  /** Sessions in a row that have carried nothing although the site answers. */
  failures = 0;
  private stream: MediaStream | null = null;
  private peer: RTCPeerConnection | null = null;
  private senders: Record<string, RTCRtpSender> = {};
  /** By `performance.now()`. */
  private deadlineMs = 0;
  private hasCarried = false;
  /** The site has named this page since the button was pressed. Until then it takes the link. */
  private hasHeld = false;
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
      this.hangingUp = request(this.access, `whip?page=${this.page}`, {
        method: 'DELETE',
        timeoutMs: STALL_TIMEOUT_MS,
      });
    }
    [this.stream, this.failures, this.hasHeld] = [null, 0, false];
    this.close();
  }

  /** Takes each answer of the site. */
  follow(state: UnitState) {
    if (!this.stream || !this.isSupported) return;
    const sender = senderOf(state, this.page);
    if (sender === 'other' && this.hasHeld) return this.onDisplaced();
    this.hasHeld ||= state.page === this.page;
    if (this.isConnected && sender === 'own') {
      [this.failures, this.hasCarried] = [0, true];
      this.deadlineMs = performance.now() + STALL_TIMEOUT_MS;
    } else if (this.peer && performance.now() > this.deadlineMs) {
      if (!this.hasCarried) this.failures += 1;
      this.close();
    }
    if (this.peer) this.limit(state.kbit_s).catch(() => {});
    else void this.connect(this.stream, state.kbit_s);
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
      const { status, text } = await request(this.access, `whip?page=${this.page}`, {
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
