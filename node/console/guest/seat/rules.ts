// What a seat decides: whether its stay is over, what carries its sound, and what its encoder is
// told.

import type { Answer } from '../kit/request';
import type { Ending, SeatPerson, SeatState, SendRates, ToldState } from './types';

export const SLOTS = 9;
const RETRY_DELAY_MS = 500;
const RETRY_DELAY_MAX_MS = 8_000;
/** Below this, Chromium sends only the first of two layers. */
const LAYERED_PIXELS_MIN = 480 * 270;
const FRAME_RATE_MAX = 15;

const ENDINGS = new Map<string, Ending>([
  ['meeting-link-invalid', 'invalid'],
  ['meeting-link-expired', 'ended'],
  ['meeting-ended', 'ended'],
  ['meeting-unknown', 'ended'],
  ['seat-replaced', 'replaced'],
]);

/** The node's refusal (RFC 9457). `null`: the answer is a success, a proxy's page, or missing. */
export function problemOf({ status, text }: Answer): { name: string; detail: string } | null {
  try {
    const { type, detail } = JSON.parse(text);
    const name = /[\w-]*$/.exec(type as string)?.[0] ?? '';
    const isProblem = status >= 400 && typeof type === 'string' && typeof detail === 'string';
    return isProblem ? { name, detail } : null;
  } catch {
    return null;
  }
}

/** Only the node's own word ends a stay. After any other failure the page tries again. */
export function endingOf(answer: Answer): Ending | null {
  const problem = problemOf(answer);
  if (!problem) return null;
  return ENDINGS.get(problem.name) ?? ([401, 403].includes(answer.status) ? 'denied' : null);
}

/** `chance`, from 0 to 1, keeps the pages of a restarted node from all coming at once. */
export const retryDelayMs = (failures: number, chance: number) => (
  Math.min(RETRY_DELAY_MS * 2 ** failures, RETRY_DELAY_MAX_MS) * (1 - chance / 2)
);

export function wholeState(told: ToldState, before: SeatState | null): SeatState {
  const people = (told.people ?? before?.people ?? []).map(
    (person) => ({ ...person, is_speaking: told.speaking.includes(person.who) }),
  );
  return { ...told, people };
}

export const selfIn = (state: SeatState | null): SeatPerson | undefined => (
  state?.people.find(({ who }) => who === state.who)
);

/** `claiming`: the person has asked for the sound in this browser, and it has not joined yet. */
export type Carrier = 'claiming' | 'browser' | 'telephone';
export type DeviceState = 'off' | 'opening' | 'on' | 'unusable';

function isOnTelephone(state: SeatState): boolean {
  const self = selfIn(state);
  return self?.state === 'joined' && self.by !== 'browser';
}

/**
 * A line that joins ends the person's telephone call. So it never does that unasked, as when a
 * mobile finds coverage again, nor when he could then only listen.
 */
export function carrierAfter(carrier: Carrier, state: SeatState, microphone: DeviceState): Carrier {
  if (carrier === 'telephone') return carrier;
  if (state.line === 'joined') return 'browser';
  if (carrier === 'claiming') {
    return isOnTelephone(state) && microphone === 'unusable' ? 'telephone' : carrier;
  }
  return state.line === 'replaced' || isOnTelephone(state) ? 'telephone' : carrier;
}

export function wantsLine(carrier: Carrier, state: SeatState, microphone: DeviceState): boolean {
  if (state.phase !== 'in' || carrier === 'telephone') return false;
  return carrier === 'browser' || microphone === 'on' || !isOnTelephone(state);
}

export interface Size {
  width?: number;
  height?: number;
}

/** The shorter side of each layer's picture, at most. */
export const LINES = { camera: { large: 360, small: 90 }, screen: { large: 1_080, small: 180 } };
export type Sent = keyof typeof LINES;

export const isLayered = ({ width = 0, height = 0 }: Size) => width * height >= LAYERED_PIXELS_MIN;

/** The small layer and the large one. A browser with one layer sends the better that is wanted. */
export function encodingsFor(sent: Sent, size: Size, rates: SendRates, layers: number) {
  const lines = Math.min(size.width ?? 0, size.height ?? 0);
  const layer = (kbitS: number, linesMax: number) => ({
    active: kbitS > 0,
    // Browsers refuse a rate of 0, also for a layer that is off.
    maxBitrate: Math.max(kbitS, 10) * 1_000,
    maxFramerate: FRAME_RATE_MAX,
    scaleResolutionDownBy: Math.max(lines / linesMax, 1),
  });
  const small = layer(rates.small_kbit_s, LINES[sent].small);
  const large = layer(rates.large_kbit_s, LINES[sent].large);
  if (layers > 1) return [small, large];
  return [large.active ? large : small];
}
