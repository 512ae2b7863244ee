// What the page says, and what the encoder is told.

const SOUND_KBIT_S = 32;
const PICTURE_MIN_KBIT_S = 50;
const BLOCKED_FAILURES_MIN = 2;
/** Two mobiles on one link take it from each other more often than this. */
const RIVALRY_INTERVAL_MAX_MS = 90_000;
/** The node says "sending" for 15 s after the last packet, and its answer may be 6 s old. */
const DISPLACED_DELAY_MS = 22_000;

/** `lines`: the shorter side of the camera's picture. */
export function encodingFor(kbitS: number, lines: number) {
  const linesMax = kbitS < 200 ? 180 : kbitS < 500 ? 360 : Infinity;
  return {
    maxBitrate: Math.max(kbitS - SOUND_KBIT_S, PICTURE_MIN_KBIT_S) * 1_000,
    scaleResolutionDownBy: Math.max(lines / linesMax, 1),
  };
}

/**
 * What a page without a session does. `lossesMs`: when it closed its last sessions, the latest
 * first. One loss may be a change of network, and is mended at once. After a second the page keeps
 * quiet: what the node then goes on receiving comes from another mobile.
 */
export function stepAfter(lossesMs: number[], nowMs: number, isReceived: boolean) {
  const [last, before] = lossesMs;
  if (!isReceived || last === undefined || before === undefined) return 'connect';
  if (last - before > RIVALRY_INTERVAL_MAX_MS) return 'connect';
  return nowMs - last < DISPLACED_DELAY_MS ? 'wait' : 'yield';
}

export interface Facts {
  reach: 'unknown' | 'reached' | 'offline' | 'unavailable' | 'expired' | 'invalid';
  /** `stalled`: the phone has taken the camera away. */
  camera: 'off' | 'opening' | 'on' | 'stalled';
  hasWebRtc: boolean;
  isConnected: boolean;
  failures: number;
  /** The site's word. */
  isReceived: boolean;
  isWatched: boolean;
  canRecord: boolean;
  hasBacklog: boolean;
  isDisplaced: boolean;
}

/** "Sending" is said only while the site confirms that the picture arrives. */
export function headlineOf(facts: Facts) {
  const { reach, camera } = facts;
  if (reach === 'expired' || reach === 'invalid') return reach;
  if (camera === 'opening' || camera === 'stalled') return camera;
  if (camera === 'off') {
    if (facts.isDisplaced) return 'displaced';
    if (reach === 'reached') return facts.hasBacklog ? 'delivering' : 'ready';
    return reach;
  }
  if (reach === 'reached' && facts.isConnected && facts.isReceived) {
    return facts.isWatched ? 'watched' : 'sending';
  }
  const isBlocked = !facts.hasWebRtc || facts.failures >= BLOCKED_FAILURES_MIN;
  if (reach === 'unknown' || (reach === 'reached' && !isBlocked)) return 'connecting';
  if (!facts.canRecord) return 'lost';
  if (reach === 'reached') return 'blocked';
  return reach === 'offline' ? 'recording' : 'unserved';
}

export type Headline = ReturnType<typeof headlineOf>;
