// Camera, microphone and position. Each is tried; the browser's name is never asked.

import { Obstacle, type Reason, within } from './obstacle';

/** A person has to read the phone's question and answer it. */
const PERMISSION_TIMEOUT_MS = 30_000;
const FIX_TIMEOUT_MS = 20_000;
const PICTURE_TIMEOUT_MS = 8_000;
const MICROPHONE_INTERVAL_MS = 4_000;
/** Taking a microphone back may interrupt the picture, so it is not done again at once. */
const MICROPHONE_REST_DELAY_MS = 20_000;

const REASONS: Record<string, Reason> = {
  NotAllowedError: 'denied',
  PermissionDeniedError: 'denied',
  SecurityError: 'denied',
  NotFoundError: 'missing',
  DevicesNotFoundError: 'missing',
  NotReadableError: 'occupied',
  TrackStartError: 'occupied',
  AbortError: 'occupied',
};

export function release(stream: MediaStream): void {
  for (const track of stream.getTracks()) track.stop();
}

export async function capture(wanted: MediaStreamConstraints): Promise<MediaStream> {
  if (!navigator.mediaDevices?.getUserMedia) throw new Obstacle('unsupported');
  const asked = navigator.mediaDevices.getUserMedia(wanted).catch((error: Error) => {
    throw new Obstacle(REASONS[error.name] ?? 'unsupported');
  });
  return within(PERMISSION_TIMEOUT_MS, 'unanswered', asked).catch((error) => {
    // A late permission must not leave the camera on.
    asked.then(release, () => {});
    throw error;
  });
}

/** A telephone call, or another app's sound, takes the microphone, and nothing says when it ends. */
export class MicrophoneWatch {
  private dueMs = 0;

  /** Call it while the microphone is missed. Gives a working one, if it is time to look. */
  async look(wanted: MediaTrackConstraints): Promise<MediaStream | null> {
    if (document.hidden || performance.now() < this.dueMs) return null;
    this.dueMs = Infinity;
    const stream = await capture({ audio: wanted }).catch(() => null);
    const isFree = stream?.getAudioTracks()[0]?.muted === false;
    this.dueMs = performance.now() + (isFree ? MICROPHONE_REST_DELAY_MS : MICROPHONE_INTERVAL_MS);
    if (stream && !isFree) release(stream);
    return isFree ? stream : null;
  }
}

/** Resolves once the picture moves: some WebViews hand out a camera that gives no frames. */
export function preview(video: HTMLVideoElement, stream: MediaStream): Promise<void> {
  // iOS plays a video inside the page only with both of these.
  video.muted = true;
  video.setAttribute('playsinline', '');
  video.srcObject = stream;
  return within(PICTURE_TIMEOUT_MS, 'occupied', new Promise((resolve, reject) => {
    video.ontimeupdate = () => video.videoWidth > 0 && resolve();
    Promise.resolve(video.play()).catch(reject);
  }));
}

export function locate(): Promise<GeolocationCoordinates> {
  // The browser's own time-out begins only after the permission.
  const timeoutMs = PERMISSION_TIMEOUT_MS + FIX_TIMEOUT_MS;
  return within(timeoutMs, 'unanswered', new Promise((resolve, reject) => {
    navigator.geolocation.getCurrentPosition(
      ({ coords }) => resolve(coords),
      (error) => reject(new Obstacle(error.code === error.PERMISSION_DENIED ? 'denied' : 'noFix')),
      { enableHighAccuracy: true, timeout: FIX_TIMEOUT_MS, maximumAge: 60_000 },
    );
  }));
}
