// Cuts the node's stream of MP4 into its cameras' pieces. Each follows a `free` box that holds, as
// JSON, its camera, its length, its time, and the media type where a new stream begins.

const BOX_HEAD_BYTES = 8;

type Bytes = Uint8Array<ArrayBuffer>;

export interface Piece {
  camera: string;
  type: string | null;
  /** When it was taken, by the clock of the camera's site. */
  at_ms: number;
  bytes: Bytes;
}

export class Pieces {
  #chunks: Uint8Array[] = [];
  /** How many more bytes it takes before anything can be read. */
  #lacking = BOX_HEAD_BYTES;

  static joined(parts: Uint8Array[]): Bytes {
    const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
    parts.reduce((at, part) => (all.set(part, at), at + part.length), 0);
    return all;
  }

  take(chunk: Uint8Array): Piece[] {
    this.#chunks.push(chunk);
    this.#lacking -= chunk.length;
    if (this.#lacking > 0) return [];
    const pieces: Piece[] = [];
    let rest = Pieces.joined(this.#chunks);
    for (let need = this.#read(rest, pieces); ; need = this.#read(rest, pieces)) {
      if (need > rest.length) {
        [this.#chunks, this.#lacking] = [[rest], need - rest.length];
        return pieces;
      }
      rest = rest.subarray(need);
    }
  }

  /** The length of what begins here, as far as that can be told. A whole piece is added. */
  #read(bytes: Bytes, pieces: Piece[]): number {
    if (bytes.length < BOX_HEAD_BYTES) return BOX_HEAD_BYTES;
    const box = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
    if (box <= BOX_HEAD_BYTES || box > bytes.length) return Math.max(box, BOX_HEAD_BYTES);
    const text = new TextDecoder().decode(bytes.subarray(BOX_HEAD_BYTES, box));
    const about = JSON.parse(text) as Omit<Piece, 'bytes'> & { bytes: number };
    const end = box + about.bytes;
    if (end <= bytes.length) pieces.push({ ...about, bytes: bytes.subarray(box, end) });
    return end;
  }
}
