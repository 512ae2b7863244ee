// Delivers one recording, if the node's footage lacks any of its time.

import type { Recording } from './store';

const QUESTION_TIMEOUT_MS = 10_000;
const PIECE_TIMEOUT_MS = 70_000;
const PIECE_BYTES = 128 << 10;
/** Beside a live picture pieces are small, and the network rests twice as long as each took. */
const LIVE_PIECE_BYTES = 32 << 10;
const LIVE_REST_FACTOR = 2;
const REST_MAX_MS = 20_000;
/** The node takes no more. What is cut off a file leaves its beginning readable. */
const FILE_MAX_BYTES = 8 << 20;
/** A node that asks so often for what it was sent is busy with another page of this link. */
const SETBACKS_MAX = 3;
/** A link delivers for a day after it ran out, so no younger recording is too late. */
const TOO_LATE_AGE_MIN_MS = 23 * 3_600_000;

export type DeliveryOutcome =
  /** The node has its time, or wants none of it. */
  | 'delivered'
  | 'damaged'
  /** Its link was revoked, or ran out too long ago. */
  | 'refused'
  /** The node could not take it now. */
  | 'postponed'
  | 'offline';

export interface DeliveryMeans {
  file(): Promise<Blob>;
  clockOffsetMs(): number | null;
  isLive(): boolean;
  onUpload(): void;
  rest(ms: number): Promise<void>;
}

interface Gaps { now_ms: number; gaps: unknown[] }
interface Progress { received_bytes: number; is_stored: boolean }

class Undelivered extends Error {
  constructor(readonly outcome: DeliveryOutcome) {
    super(outcome);
  }
}

/** Only the node's own words end a recording. A proxy or a Wi-Fi's login page may say anything. */
function outcomeOf(problemType: unknown, ageMs: number): DeliveryOutcome {
  const name = /^urn:weir:problem:(.*)/.exec(String(problemType))?.[1];
  if (name === 'recording-damaged') return 'damaged';
  // The node's clock is ahead.
  if (name === 'field-link-expired' && ageMs < TOO_LATE_AGE_MIN_MS) return 'postponed';
  if (name === 'field-link-invalid' || name === 'field-link-expired') return 'refused';
  return name ? 'postponed' : 'offline';
}

async function ask<T>(recording: Recording, path: string, body?: ArrayBuffer): Promise<T> {
  const { base, token, untilMs } = recording;
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), body ? PIECE_TIMEOUT_MS : QUESTION_TIMEOUT_MS);
  try {
    const response = await fetch(base + path, {
      method: body ? 'PUT' : 'GET',
      headers: { authorization: `Bearer ${token}` },
      body,
      cache: 'no-store',
      priority: 'low',
      signal: abort.signal,
    });
    const answer = await response.json();
    if (!response.ok) throw new Undelivered(outcomeOf(answer.type, Date.now() - untilMs));
    return answer;
  } catch (error) {
    throw error instanceof Undelivered ? error : new Undelivered('offline');
  } finally {
    clearTimeout(timer);
  }
}

async function upload(recording: Recording, beganMs: number, means: DeliveryMeans) {
  const file = (await means.file()).slice(0, FILE_MAX_BYTES);
  for (let offset = 0, setbacks = 0; setbacks < SETBACKS_MAX;) {
    const size = means.isLive() ? LIVE_PIECE_BYTES : PIECE_BYTES;
    const piece = await new Response(file.slice(offset, offset + size)).arrayBuffer();
    const path = `recordings/${beganMs}?offset=${offset}&total_bytes=${file.size}`;
    const sentMs = performance.now();
    const progress = await ask<Progress>(recording, path, piece);
    if (progress.is_stored) return;
    if (!(progress.received_bytes > offset)) setbacks += 1;
    offset = progress.received_bytes;
    const restMs = Math.min((performance.now() - sentMs) * LIVE_REST_FACTOR, REST_MAX_MS);
    if (means.isLive()) await means.rest(restMs);
  }
  throw new Undelivered('postponed');
}

export async function deliver(
  recording: Recording,
  means: DeliveryMeans,
): Promise<DeliveryOutcome> {
  const gapsIn = (fromMs: number, untilMs: number) => (
    ask<Gaps>(recording, `gaps?from_ms=${fromMs}&until_ms=${untilMs}`)
  );
  try {
    const offsetMs = recording.offsetMs ?? means.clockOffsetMs()
      ?? (await gapsIn(0, 0)).now_ms - Date.now();
    const beganMs = Math.round(recording.beganMs + offsetMs);
    const { gaps } = await gapsIn(beganMs, Math.round(recording.untilMs + offsetMs));
    if (gaps.length > 0) {
      means.onUpload();
      await upload(recording, beganMs, means);
    }
    return 'delivered';
  } catch (error) {
    return error instanceof Undelivered ? error.outcome : 'postponed';
  }
}
