// Stored texts come in both languages at once, "中文 / English". This picks one half and
// leaves a text alone that it cannot split with certainty.

const SEPARATOR = ' / ';
const CJK = /[\u3400-\u9fff\uff00-\uffef\u3000-\u303f]/g;

function count(text: string, what: RegExp): number {
  return text.match(what)?.length ?? 0;
}

/** The characters around each separator, sorted because word order differs by language. */
function aroundSeparators(parts: string[]): string {
  return parts.slice(1).map((after, at) => `${parts[at]?.slice(-1)}${after[0]}`).sort().join();
}

/** Both halves, or `null` where a cut might hide something other than a translation. */
export function halves(text: string): { zh: string; en: string } | null {
  const first = text.split(SEPARATOR);
  const second = first.splice(Math.ceil(first.length / 2));
  // All separators but the middle one must belong to what both halves quote, such as a name.
  if (aroundSeparators(first) !== aroundSeparators(second)) return null;
  const [zh, en] = [first.join(SEPARATOR).trim(), second.join(SEPARATOR).trim()];
  if (count(zh, CJK) === 0 || !/[A-Za-z]/.test(en)) return null;
  // A stroke in brackets belongs to a quoted text, not to the sentence around it.
  return count(zh, /[(（]/g) > count(zh, /[)）]/g) ? null : { zh, en };
}

/** Keeps a text in one language from being split: its strokes get a no-break space. */
export function whole(text: string): string {
  return text.replaceAll(SEPARATOR, '\u00a0/ ');
}

/** A sentence of the journal without its checksum and ids, which the raw record keeps. */
export function withoutChecksum(sentence: string): string {
  return sentence.replace(/[，,;] ?SHA-256 [\da-f]{64}$/, '')
    // What somebody typed stands behind a colon, a quotation mark or a bracket.
    .replace(/^([^：:“（(]*(?:录音|recording)) [\da-f]{8}\b(?: (?![a-z]))?/, '$1')
    .replace(/^([^：:“]*?) \[(?:[\da-f]{32}|n\d[\d.]*(?:, n[\d.]+)*)\]/, '$1');
}

/** What an operating system says of a database or a map server, and what older nodes have recorded
 * of a gateway. */
const NETWORK_ERRORS: [RegExp, string][] = [
  [/Connection refused \(os error \d+\)/g, '对方拒绝连接'],
  [/(Connection reset by peer|Broken pipe) \(os error \d+\)/g, '连接被对方重置'],
  [/Connection timed out \(os error \d+\)/g, '连接超时'],
  [/(Network is unreachable|No route to host) \(os error \d+\)/g, '网络不通'],
  [/failed to lookup address information: [A-Z][a-z ]+[a-z]/g, '域名无法解析'],
];

export function withChineseErrors(sentence: string): string {
  return NETWORK_ERRORS.reduce((all, [english, zh]) => all.replace(english, zh), sentence);
}
