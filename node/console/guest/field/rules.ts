// What the page says, and what the encoder is told.

const SOUND_KBIT_S = 32;
const PICTURE_MIN_KBIT_S = 50;
const BLOCKED_FAILURES_MIN = 2;

/** `lines`: the shorter side of the camera's picture. */
export function encodingFor(kbitS: number, lines: number) {
  const linesMax = kbitS < 200 ? 180 : kbitS < 500 ? 360 : Infinity;
  return {
    maxBitrate: Math.max(kbitS - SOUND_KBIT_S, PICTURE_MIN_KBIT_S) * 1_000,
    scaleResolutionDownBy: Math.max(lines / linesMax, 1),
  };
}

/** Whose picture the site receives. `own` is this page's number. */
export function senderOf(state: { is_sending: boolean; page: number | null } | null, own: number) {
  if (!state?.is_sending) return 'nobody';
  return state.page === own ? 'own' : 'other';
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
  /** The site receives another page's picture. */
  isTaken: boolean;
}

/** "Sending" is said only while the site confirms that the picture arrives. */
export function headlineOf(facts: Facts) {
  const { reach, camera } = facts;
  if (reach === 'expired' || reach === 'invalid') return reach;
  if (camera === 'opening' || camera === 'stalled') return camera;
  if (camera === 'off') {
    if (facts.isDisplaced) return 'displaced';
    if (reach !== 'reached') return reach;
    if (facts.hasBacklog) return 'delivering';
    return facts.isTaken ? 'taken' : 'ready';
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

/** A line that stands is not yet a listener: the call may be held, or still to be dialled. */
export function talkWords(
  line: 'connecting' | 'talking' | 'muted',
  { reach, state }: { reach: Facts['reach']; state: { is_heard: boolean } | null },
) {
  return line === 'talking' && reach === 'reached' && !state?.is_heard ? 'unheard' : line;
}
