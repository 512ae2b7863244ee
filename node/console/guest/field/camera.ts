// The camera and the microphone, from the press of the button until the next.

import { capture, MicrophoneWatch, preview, release } from '../kit/devices';
import { type Reason, reasonOf } from '../kit/obstacle';

const PICTURE = { width: { ideal: 1280 }, height: { ideal: 720 }, frameRate: { ideal: 15 } };
const SOUND = { echoCancellation: true };

export interface CameraEvents {
  /** The stream is about to end. */
  onClosing: () => void;
  onStream: (stream: MediaStream) => void;
  onChange: () => void;
}

export class Camera {
  stream: MediaStream | null = null;
  isWanted = false;
  obstacle: Reason | null = null;
  private isOpening = false;
  private isMicrophoneTaken = false;
  private readonly microphoneWatch = new MicrophoneWatch();
  private facing: 'environment' | 'user' = 'environment';

  constructor(
    private readonly video: HTMLVideoElement,
    private readonly events: CameraEvents,
  ) {}

  get state() {
    if (!this.isWanted) return 'off';
    if (this.isOpening) return 'opening';
    const track = this.stream?.getVideoTracks()[0];
    return track?.readyState === 'live' && !track.muted ? 'on' : 'stalled';
  }

  get microphone() {
    return this.stream?.getAudioTracks()[0] ?? null;
  }

  get hasSound() {
    return this.microphone !== null && !this.microphone.muted;
  }

  async start() {
    this.isWanted = true;
    await this.open();
    if (!this.stream && !this.isOpening) this.stop();
  }

  stop() {
    this.isWanted = false;
    this.close();
    this.events.onChange();
  }

  turn() {
    if (this.isOpening) return;
    this.facing = this.facing === 'user' ? 'environment' : 'user';
    void this.open();
  }

  /** A locked screen or a call takes the devices away, and not every phone returns them. */
  revive() {
    if (!this.isWanted || document.hidden) return;
    const isGone = this.state === 'stalled' || this.microphone?.readyState === 'ended';
    if (isGone && this.obstacle !== 'denied') void this.open();
    else if (this.stream && this.video.paused) Promise.resolve(this.video.play()).catch(() => {});
    const isMissed = this.isMicrophoneTaken || this.microphone?.muted;
    if (this.state === 'on' && isMissed) void this.regainSound();
  }

  /** A recorder takes no new track, so both devices are opened again. */
  private async regainSound() {
    const found = await this.microphoneWatch.look(SOUND);
    if (!found) return;
    release(found);
    if (this.isWanted) await this.open();
  }

  private close() {
    if (!this.stream) return;
    this.events.onClosing();
    release(this.stream);
    [this.stream, this.video.srcObject] = [null, null];
  }

  private async open() {
    if (this.isOpening) return;
    // Many phones cannot open a second camera beside the first.
    this.close();
    [this.isOpening, this.obstacle, this.isMicrophoneTaken] = [true, null, false];
    this.events.onChange();
    try {
      const video = { ...PICTURE, facingMode: this.facing };
      // During a telephone call the microphone is taken. A picture without sound is still of use.
      const stream = await capture({ video, audio: SOUND }).catch((error) => {
        if (reasonOf(error) === 'unanswered') throw error;
        this.isMicrophoneTaken = reasonOf(error) === 'occupied';
        return capture({ video });
      });
      this.stream = stream;
      if (this.isWanted) await preview(this.video, stream);
      if (this.isWanted && this.stream) this.events.onStream(stream);
      else this.close();
    } catch (error) {
      if (this.isWanted) this.obstacle = reasonOf(error);
      this.close();
    }
    this.isOpening = false;
    this.events.onChange();
  }
}
