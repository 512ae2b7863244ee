// Keeps the event stream open: resumes where it broke off, waits longer after
// each failure, gives up a link that carries not even heartbeats. It keeps no
// picture itself.

import { live } from './live.svelte';
import { phone } from './phone.svelte';
import { setConnected } from './refresh';
import { session } from './session.svelte';
import { SseParser } from './sse';

/** The node's heartbeat comes every 10 s. */
const SILENCE_MS = 16_000;
const CONNECT_MS = 8_000;
const WAITS_MS = [300, 1_000, 2_000, 4_000, 8_000];
/** How long a window stays away that had to make room, unless somebody turns to it. */
const CROWDED_MS = 30_000;

let lastId: string | null = null;
let wake: (() => void) | null = null;

/** Tries again at once instead of waiting. */
export function retryNow() {
  wake?.();
}

/** Somebody turns to this window. */
function seen() {
  if (!document.hidden) retryNow();
}

/** Whether to stay away for a while: if every window came back at once, each would push
 * out the next for ever. One that is worked in or that rings is needed. */
function yields(): boolean {
  return live.crowded && !phone.on && !document.hasFocus();
}

/** Runs until `stop` is told; ends by itself when the session has ended. */
export async function follow(stop: AbortSignal): Promise<void> {
  lastId = null;
  live.link = 'connecting';
  addEventListener('online', retryNow);
  addEventListener('focus', seen);
  document.addEventListener('visibilitychange', seen);
  stop.addEventListener('abort', retryNow);
  try {
    while (!stop.aborted) {
      const lived = await once(stop);
      setConnected(false);
      if (stop.aborted) return;
      live.tries = lived ? 1 : live.tries + 1;
      live.link = 'lost';
      const ms = WAITS_MS[Math.min(live.tries, WAITS_MS.length) - 1] ?? 8_000;
      await wait(yields() ? CROWDED_MS : ms);
    }
  } finally {
    removeEventListener('online', retryNow);
    removeEventListener('focus', seen);
    document.removeEventListener('visibilitychange', seen);
  }
}

async function wait(ms: number) {
  live.nextTryAt = Date.now() + ms;
  await new Promise<void>((resolve) => {
    const timer = setTimeout(resolve, ms);
    wake = () => {
      clearTimeout(timer);
      resolve();
    };
  });
  wake = null;
  live.nextTryAt = null;
}

/** One connection, from request to its end; whether it carried anything. */
async function once(stop: AbortSignal): Promise<boolean> {
  const cut = new AbortController();
  const end = () => cut.abort();
  stop.addEventListener('abort', end);
  let timer = setTimeout(end, CONNECT_MS);
  let lived = false;
  live.crowded = false;
  try {
    const headers: Record<string, string> = { accept: 'text/event-stream' };
    if (lastId !== null) headers['last-event-id'] = lastId;
    const init = { headers, signal: cut.signal, cache: 'no-store' as const };
    const response = await fetch('/api/v1/events?changes=true', init);
    live.streamBeganAt = Date.now();
    if (response.status === 401) {
      session.lost();
      return false;
    }
    if (!response.ok || response.body === null) {
      live.refused = await reason(response);
      return false;
    }
    const parser = new SseParser();
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (;;) {
      clearTimeout(timer);
      timer = setTimeout(end, SILENCE_MS);
      const { done, value } = await reader.read();
      if (done) return lived;
      heard(parser, value);
      lived = true;
    }
  } catch {
    return lived;
  } finally {
    clearTimeout(timer);
    stop.removeEventListener('abort', end);
    cut.abort();
  }
}

/** The node answers, and will not let us follow: too many streams, say. */
async function reason(response: Response): Promise<string> {
  const plain = `HTTP ${response.status}`;
  try {
    const problem = (await response.json()) as { detail?: unknown };
    return typeof problem.detail === 'string' ? problem.detail : plain;
  } catch {
    return plain;
  }
}

function heard(parser: SseParser, text: string) {
  live.heardAt = Date.now();
  live.link = 'live';
  setConnected(true);
  live.refused = null;
  const events = parser.feed(text);
  live.hear(events);
  // Kept only once they are shown: a broken event is asked for again.
  for (const { id } of events) lastId = id ?? lastId;
}
