// The span of a replay in its address: `#/replay/FROM-UNTIL/SITE,SITE`. Each part may be left out.

const HOUR_MS = 3_600_000;
const SPAN_MAX_MS = 72 * HOUR_MS;
const USUAL_SPAN_MS = 12 * HOUR_MS;

export function replayLink(fromMs: number, untilMs: number | null, sites: string[] = []): string {
  const span = `#/replay/${fromMs}-${untilMs ?? ''}`;
  return sites.length > 0 ? `${span}/${sites.map(encodeURIComponent).join()}` : span;
}

/** A longer span than the node gives at once is shown in parts; `next` leads to the rest. */
export function spanOf(span: string | null, named: string | null, nowMs: number) {
  const [, from, until] = /^(\d{1,14})-(\d{0,14})$/.exec(span ?? '') ?? [];
  const fromMs = from ? Number(from) : nowMs - (nowMs % 60_000) - USUAL_SPAN_MS;
  const wantedMs = until ? Number(until) : null;
  const untilMs = Math.min(wantedMs ?? Infinity, fromMs + SPAN_MAX_MS);
  const sites = named?.split(',') ?? [];
  const query = new URLSearchParams({ from_ms: `${fromMs}`, until_ms: `${untilMs}` });
  if (named) query.set('sites', named);
  const hasMore = untilMs < Math.min(wantedMs ?? nowMs, nowMs);
  return {
    fromMs, untilMs: Math.min(untilMs, nowMs), sites, path: `/api/v1/replay?${query}`,
    next: hasMore ? replayLink(untilMs, wantedMs, sites) : null,
  };
}

export type Span = ReturnType<typeof spanOf>;

/** From 18:00 yesterday to 08:00 today. */
export function lastNight(nowMs: number): [number, number] {
  return [new Date(nowMs).setHours(-6, 0, 0, 0), new Date(nowMs).setHours(8, 0, 0, 0)];
}
