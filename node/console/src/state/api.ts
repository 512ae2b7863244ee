// Requests to the node that served this page, each with a time-out. A refusal
// becomes a `Refused` with the node's own words; silence becomes `Unheard`, of
// which nobody can say whether it arrived. It never repeats a request by itself.

import type { Problem } from '../contract';
import { whole } from '../words/said';
import { prefs } from './prefs.svelte';

/** The node answered, and said no. */
export class Refused extends Error {
  constructor(readonly problem: Problem, readonly retryAfterS: number | null) {
    super(problem.detail);
  }

  get status(): number {
    return this.problem.status;
  }

  /** The stable name behind `urn:weir:problem:`. */
  get code(): string {
    return this.problem.type.split(':').pop() ?? '';
  }
}

/** No answer: no connection, a time-out, or something that is not the API's. */
export class Unheard extends Error {}

const TIMEOUT_MS = 9_000;
const LOOK_MS = 250;

/** A session for sound or pictures as the node answered it, and where it is ended. */
export interface Answered {
  sdp: string;
  session: string;
}

export interface Still {
  picture: Blob;
  /** How old it was when the node sent it. */
  ageMs: number;
}

export interface Ask {
  method?: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** A file is sent as it is, anything else as JSON. */
  body?: unknown;
  key?: string;
  timeoutMs?: number;
}

export async function ask<T>(path: string, options: Ask = {}): Promise<T> {
  const { method = 'GET', body, key, timeoutMs = TIMEOUT_MS } = options;
  const headers: Record<string, string> = { accept: 'application/json' };
  const isJson = body !== undefined && !(body instanceof Blob);
  if (isJson) headers['content-type'] = 'application/json';
  if (key !== undefined) headers['idempotency-key'] = key;
  const init = { method, headers, body: isJson ? JSON.stringify(body) : body ?? null };
  const { read: text } = await reach(path, init, timeoutMs, (response) => response.text());
  if (text === '') return undefined as T;
  try {
    return JSON.parse(text) as T;
  } catch {
    throw new Unheard('not JSON');
  }
}

/** Sends a file as it is. */
export async function upload(path: string, body: ArrayBuffer, timeoutMs: number): Promise<void> {
  await reach(path, { method: 'PUT', body }, timeoutMs, (response) => response.text());
}

/** A whole file, under the name that the node gives it. */
export async function download(path: string, timeoutMs: number): Promise<File> {
  const { response, read } = await reach(path, {}, timeoutMs, (one) => one.blob());
  const name = /filename="(.+?)"/.exec(response.headers.get('content-disposition') ?? '')?.[1];
  if (name === undefined) throw new Unheard('not a file');
  return new File([read], name, { type: read.type });
}

/** One request; what `read` makes of the answer, if it is no refusal. */
export async function reach<T>(
  path: string, init: RequestInit, timeoutMs: number, read: (response: Response) => Promise<T>,
): Promise<{ response: Response; read: T }> {
  let refusal: string;
  let response: Response;
  const cut = new AbortController();
  const timer = setTimeout(() => cut.abort(), timeoutMs);
  // Timers stand still while the machine sleeps; what the browser still holds when it
  // wakes would be sent then, hours late.
  const until = Date.now() + timeoutMs;
  const look = setInterval(() => Date.now() > until && cut.abort(), LOOK_MS);
  try {
    const { signal } = cut;
    const plain = { signal, cache: 'no-store' as const, credentials: 'same-origin' as const };
    const headers = new Headers(init.headers);
    headers.set('weir-language', prefs.lang);
    response = await fetch(path, { ...plain, ...init, headers });
    if (response.ok) return { response, read: await read(response) };
    refusal = await response.text();
  } catch (error) {
    throw new Unheard(String(error));
  } finally {
    clearTimeout(timer);
    clearInterval(look);
  }
  throw new Refused(problem(response, refusal), retryAfter(response));
}

const SESSION = /^\/api\/v1\/(?:viewers|phone|talk\/line)\/[0-9a-f]{16}$/;

/** Offers the node a session for sound or pictures (RFC 9725). */
export async function offer(path: string, sdp: string): Promise<Answered> {
  const headers = {
    accept: 'application/sdp, application/problem+json', 'content-type': 'application/sdp',
  };
  const init = { method: 'POST', headers, body: sdp };
  const { response, read } = await reach(path, init, TIMEOUT_MS, (one) => one.text());
  const at = new URL(response.headers.get('location') ?? '', location.href);
  if (at.origin !== location.origin || !SESSION.test(at.pathname)) {
    throw new Unheard('no session in the answer');
  }
  return { sdp: read, session: at.pathname };
}

/** Ends a session, even while the page goes away. Nothing hangs on it: the node ends a
 * session by itself that nobody is heard from. */
export function farewell(session: string) {
  const init = { method: 'DELETE', keepalive: true, credentials: 'same-origin' as const };
  void fetch(session, init).catch(() => {});
}

/** An answer without an end. */
export async function stream(path: string, signal: AbortSignal) {
  const response = await fetch(path, { signal, headers: { 'weir-language': prefs.lang } });
  if (response.ok && response.body !== null) return response.body.getReader();
  throw new Refused(problem(response, await response.text()), retryAfter(response));
}

/** `which`: the last still of a thin link, or a snapshot of a moving picture with its query. */
export async function stillOf(camera: string, which: string): Promise<Still> {
  const path = `/api/v1/cameras/${encodeURIComponent(camera)}/${which}`;
  const headers = { accept: 'image/jpeg, application/problem+json' };
  const { response, read } = await reach(path, { headers }, TIMEOUT_MS, (one) => one.blob());
  const ageMs = Number(response.headers.get('x-weir-age-ms') ?? Number.NaN);
  // A picture whose age nobody tells is worth nothing here.
  if (!Number.isFinite(ageMs) || ageMs < 0) throw new Unheard('a still without its age');
  return { picture: read, ageMs };
}

function problem(response: Response, text: string): Problem {
  const plain = { type: 'about:blank', status: response.status, title: '', detail: '' };
  try {
    const isInOneLanguage = response.headers.has('content-language');
    const said = JSON.parse(isInOneLanguage ? whole(text) : text) as Partial<Problem> | null;
    if (said && typeof said === 'object') return { ...plain, ...said, status: response.status };
  } catch {
    // A proxy's page, or nothing at all: the status alone must do.
  }
  return { ...plain, title: `HTTP ${response.status}`, detail: `HTTP ${response.status}` };
}

function retryAfter(response: Response): number | null {
  const seconds = Number(response.headers.get('retry-after') ?? Number.NaN);
  return Number.isFinite(seconds) ? seconds : null;
}

/** A click's id: 32 hex digits, minted here so that a repeat is the same click. */
export function mintKey(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
