// The pictures that a seat receives. They are negotiated once; the node changes what each shows.

import type { Presence } from './presence';
import { SLOTS } from './rules';
import { Session } from './session';

/** With all that a browser plays, nine media sections come near the size limit of an offer. */
const CODECS = /^video\/(vp8|h264|rtx)$/i;

export class Slots {
  readonly session: Session;
  private all: MediaStream[] = [];

  constructor(presence: Presence, onChange: () => void) {
    this.session = new Session('slots', presence, (peer) => this.prepare(peer), onChange);
  }

  /** Empty without a connection, so that a frozen frame does not pass for a live picture. */
  get streams() {
    return this.session.facts.isConnected ? this.all : [];
  }

  private prepare(peer: RTCPeerConnection) {
    const played = RTCRtpReceiver.getCapabilities?.('video')?.codecs ?? [];
    const codecs = played.filter(({ mimeType }) => CODECS.test(mimeType));
    this.all = Array.from({ length: SLOTS }, () => {
      const transceiver = peer.addTransceiver('video', { direction: 'recvonly' });
      try {
        transceiver.setCodecPreferences(codecs);
      } catch {
        // Browsers that cannot choose are older, and have few codecs.
      }
      return new MediaStream([transceiver.receiver.track]);
    });
  }
}
