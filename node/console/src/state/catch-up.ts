// What a page may believe of the events with which it catches up.

/** The node renews its overview every five seconds, and a stream begins with the last one. */
const FIRST_OVERVIEW_AGE_MAX_MS = 6_000;

/** Whether a stream's first overview proves the page's idea of the node's clock wrong. */
export function correctsClock(sentMs: number, believedMs: number): boolean {
  return sentMs > believedMs || believedMs - sentMs > FIRST_OVERVIEW_AGE_MAX_MS;
}

/** The shown lines that may stay when the node left out some before `heard`: no gap is hidden. */
export function afterGap<Line extends { at_ms: number }>(
  shown: Line[], heard: { at_ms: number }[],
): Line[] {
  const oldestMs = Math.min(...heard.map((line) => line.at_ms));
  return shown.filter((line) => line.at_ms >= oldestMs);
}
