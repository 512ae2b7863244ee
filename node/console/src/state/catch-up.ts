// What a page may believe of the events with which it catches up.

/** The node renews its overview every five seconds, and a stream begins with the last one. */
const FIRST_OVERVIEW_AGE_MAX_MS = 6_000;
/** What a stream says this soon after it began may be what the page had missed. */
const CATCH_UP_DURATION_MS = 2_000;

/** Whether an overview, `behindMs` behind the page's idea of the node's clock, corrects it. */
export function correctsClock(behindMs: number, isFirst: boolean, streamAgeMs: number): boolean {
  if (behindMs < 0) return true;
  return isFirst ? behindMs > FIRST_OVERVIEW_AGE_MAX_MS : streamAgeMs > CATCH_UP_DURATION_MS;
}

/** Whether lines are missing between those shown and those heard, and not only before them all. */
export function leavesGap(shown: unknown[] | null, heard: { more: boolean }): boolean {
  return heard.more && (shown?.length ?? 0) > 0;
}
