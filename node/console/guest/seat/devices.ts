// A seat's microphone and camera. Either works without the other, and one that is not wanted is
// given back, so that its light goes out and a telephone call can have it.

import { capture, MicrophoneWatch, release } from '../kit/devices';
import { type Reason, reasonOf } from '../kit/obstacle';
import type { DeviceFacts } from './notices';

const PICTURE = { width: { ideal: 640 }, height: { ideal: 360 }, frameRate: { ideal: 15 } };
const SOUND = { echoCancellation: true, noiseSuppression: true, autoGainControl: true };
/** A device that has its permission opens sooner than this. */
const ASKING_DELAY_MS = 2_000;
const REOPEN_INTERVAL_MS = 2_000;

export class Device {
  isWanted = false;
  stream: MediaStream | null = null;
  obstacle: Reason | null = null;

  get track() {
    return this.stream?.getTracks()[0] ?? null;
  }

  get facts(): DeviceFacts {
    const isSilenced = this.track?.kind === 'audio' && this.track.muted;
    const obstacle = this.obstacle ?? (isSilenced ? 'occupied' : null);
    if (obstacle) return { state: 'unusable', obstacle };
    if (!this.isWanted) return { state: 'off', obstacle };
    return { state: this.stream ? 'on' : 'opening', obstacle };
  }

  /** The person's own word, after which a device that has failed is tried again. */
  want(isWanted: boolean) {
    [this.isWanted, this.obstacle] = [isWanted, null];
  }

  close() {
    this.track?.stop();
    this.stream = null;
  }
}

export class Devices {
  readonly microphone = new Device();
  readonly camera = new Device();
  cameras = 0;
  private readonly all = [this.microphone, this.camera];
  private readonly microphoneWatch = new MicrophoneWatch();
  private facing: 'user' | 'environment' = 'user';
  private cameraId: string | undefined;
  private isOpening = false;
  private openedAtMs = -Infinity;

  constructor(private readonly onChange: () => void) {}

  get isAsking() {
    return this.isOpening && performance.now() - this.openedAtMs > ASKING_DELAY_MS;
  }

  /** A mobile has a front and a back. A computer's cameras have no sides, and take turns. */
  async turn() {
    const { facingMode, deviceId } = this.camera.track?.getSettings() ?? {};
    const ids = facingMode ? [] : await this.cameraIds();
    this.cameraId = ids[(ids.indexOf(deviceId ?? '') + 1) % ids.length];
    this.facing = this.facing === 'user' ? 'environment' : 'user';
    // Many mobiles cannot open a second camera beside the first.
    this.camera.close();
    this.camera.obstacle = null;
    this.onChange();
  }

  /** A locked screen or a call takes the devices away, and not every mobile returns them. */
  revive() {
    for (const device of this.all) {
      if (device.track?.muted) device.close();
      if (device.obstacle === 'occupied') device.obstacle = null;
    }
  }

  /** Call it with each change, and at least once a second. */
  follow() {
    const mayReopen = performance.now() - this.openedAtMs > REOPEN_INTERVAL_MS;
    for (const device of this.all) {
      if (!device.isWanted || (mayReopen && device.track?.readyState === 'ended')) device.close();
    }
    if (this.isMicrophoneMissed && !this.isOpening) void this.regainMicrophone();
    const missing = this.all.filter((device) => device.facts.state === 'opening');
    if (missing.length === 0 || this.isOpening) return;
    [this.isOpening, this.openedAtMs] = [true, performance.now()];
    void this.open(missing).then(async () => {
      this.isOpening = false;
      this.onChange();
      // Browsers name the cameras only to a page that has been given one.
      this.cameras = (await this.cameraIds()).length;
    });
  }

  private get isMicrophoneMissed() {
    return this.microphone.isWanted && this.microphone.facts.obstacle === 'occupied';
  }

  /** The fault stays on the page until there is a microphone that works. */
  private async regainMicrophone() {
    const found = await this.microphoneWatch.look(SOUND);
    if (!found) return;
    if (!this.isMicrophoneMissed) return release(found);
    this.microphone.close();
    [this.microphone.stream, this.microphone.obstacle] = [found, null];
    this.onChange();
  }

  /** Both are asked for together, so that the browser asks the person once. */
  private async open(devices: Device[]): Promise<void> {
    const exact = this.cameraId;
    const which = exact ? { deviceId: { exact } } : { facingMode: this.facing };
    try {
      const stream = await capture({
        audio: devices.includes(this.microphone) && SOUND,
        video: devices.includes(this.camera) && { ...PICTURE, ...which },
      });
      for (const track of stream.getTracks()) {
        (track.kind === 'audio' ? this.microphone : this.camera).stream = new MediaStream([track]);
      }
      for (const device of devices) if (!device.stream) device.obstacle = 'missing';
    } catch (error) {
      const reason = reasonOf(error);
      if (devices.includes(this.camera)) this.cameraId = undefined;
      for (const device of devices) {
        if (!device.isWanted) continue;
        if (devices.length > 1 && reason !== 'unanswered') await this.open([device]);
        else device.obstacle = reason;
      }
    }
  }

  private async cameraIds(): Promise<string[]> {
    try {
      const all = await navigator.mediaDevices.enumerateDevices();
      return all.filter(({ kind }) => kind === 'videoinput').map(({ deviceId }) => deviceId);
    } catch {
      return [];
    }
  }
}
