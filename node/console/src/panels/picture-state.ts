// What a camera's tile may claim about its picture. Only frames that were just shown make it live.

/** A moving picture without a new frame for so long stands still. */
export const OLD_MS = 3_000;
/** One frame may be an old one that the node had kept for newcomers. */
const FRAMES_LIVE = 2;

export type Drawn = 'none' | 'video' | 'still';

interface PictureFacts {
  drawn: Drawn;
  ageMs: number;
  /** Those of the present session. */
  frames: number;
  /** Neither the node nor the browser says that the picture is held up. */
  isMoving: boolean;
}

/** `opening` is a fresh picture that is not yet known to move. */
export function showingOf({ drawn, ageMs, frames, isMoving }: PictureFacts) {
  if (drawn !== 'video') return drawn;
  if (ageMs > OLD_MS) return 'old';
  return isMoving && frames >= FRAMES_LIVE ? 'live' : 'opening';
}

/** Chromium shows a black frame of its own when a session ends. That says nothing of the river. */
export function isFromCamera(video: Pick<HTMLVideoElement, 'srcObject' | 'src'>): boolean {
  return (video.srcObject as MediaStream | null)?.active ?? Boolean(video.src);
}
