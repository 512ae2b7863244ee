// The person's screen, which is captured only after his own click and while the host shows it.

import { release } from '../kit/devices';

const PICTURE = { width: { max: 1_920 }, height: { max: 1_080 }, frameRate: { ideal: 5 } };

export class SharedScreen {
  private stream: MediaStream | null = null;

  constructor(private readonly onChange: () => void) {}

  get isSupported() {
    return Boolean(navigator.mediaDevices?.getDisplayMedia);
  }

  get track() {
    return this.stream?.getVideoTracks()[0] ?? null;
  }

  async start() {
    if (!this.isSupported) return;
    // Who closes the browser's dialog has chosen not to share, and is still being asked to.
    const asked = navigator.mediaDevices.getDisplayMedia({ video: PICTURE });
    const stream = await asked.catch(() => null);
    if (!stream) return;
    this.stop();
    this.stream = stream;
    for (const track of stream.getVideoTracks()) {
      track.contentHint = 'detail';
      track.onended = () => {
        this.stop();
        this.onChange();
      };
    }
    this.onChange();
  }

  stop() {
    if (this.stream) release(this.stream);
    this.stream = null;
  }
}
