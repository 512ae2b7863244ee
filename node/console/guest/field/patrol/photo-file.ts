// What the first bytes of a photograph say: a phone's format, and which way is up.

/** EXIF lies in a segment of at most 64 KiB, near the start. */
export const HEAD_BYTES = 128 << 10;
const [EXIF_SEGMENT, ORIENTATION_TAG] = [0xffe1, 0x0112];

/** For EXIF's orientations from 1 on: how a canvas must be transformed, as a, b, c and d. */
const TURNS = [
  [1, 0, 0, 1], [-1, 0, 0, 1], [-1, 0, 0, -1], [1, 0, 0, -1],
  [0, 1, 1, 0], [0, 1, -1, 0], [0, -1, -1, 0], [0, -1, 1, 0],
] as const;

export type Turn = (typeof TURNS)[number];
export const UPRIGHT: Turn = TURNS[0];

const letters = (head: ArrayBuffer, from: number, count: number) => (
  String.fromCharCode(...new Uint8Array(head.slice(from, from + count)))
);

export const isHeif = (head: ArrayBuffer) => /^ftyp(hei|hev|mif|msf)/.test(letters(head, 4, 8));

/** Throws where the bytes end too early. */
function orientation(head: ArrayBuffer): number {
  const bytes = new DataView(head);
  let at = 2;
  while (bytes.getUint16(at) !== EXIF_SEGMENT || letters(head, at + 4, 4) !== 'Exif') {
    if (bytes.getUint8(at) !== 0xff) return 1;
    at += 2 + bytes.getUint16(at + 2);
  }
  const tiff = at + 10;
  const isLittle = letters(head, tiff, 2) === 'II';
  const table = tiff + bytes.getUint32(tiff + 4, isLittle);
  for (let nth = 0; nth < bytes.getUint16(table, isLittle); nth += 1) {
    const entry = table + 2 + 12 * nth;
    if (bytes.getUint16(entry, isLittle) === ORIENTATION_TAG) {
      return bytes.getUint16(entry + 8, isLittle);
    }
  }
  return 1;
}

/** What is no JPEG, or says nothing, is taken to be upright. */
export function turnOf(head: ArrayBuffer): Turn {
  try {
    return TURNS[orientation(head) - 1] ?? UPRIGHT;
  } catch {
    return UPRIGHT;
  }
}
