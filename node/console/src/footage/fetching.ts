// Footage as the node hands it out: pieces for the player, stills and files.

import { reach, Unheard } from '../state/api';
import { abilities } from '../state/picture-way';
import { dateAndTime } from '../words/time';
import type { Stretch } from './bar';
import { pathOf, type Source } from './contract';

/** A piece may wait for its turn, cross a link and be converted. */
const PIECE_TIMEOUT_MS = 40_000;
const EXPORT_TIMEOUT_MS = 2 * 3_600_000;
/** A browser may keep a blob on its disk, but not an array. */
const CHUNKS_MAX = 256;

export interface Piece extends Stretch {
  type: string;
  isConverted: boolean;
  bytes: ArrayBuffer;
}

function timeOf({ headers }: Response, name: string): number {
  const ms = Number(headers.get(name) ?? Number.NaN);
  if (!Number.isFinite(ms)) throw new Unheard('footage without its time');
  return ms;
}

export async function pieceAt(source: Source, at_ms: number): Promise<Piece> {
  const sound = MediaSource.isTypeSupported('audio/mp4; codecs="opus"');
  const path = pathOf(source, '/piece', { at_ms, h265: abilities().mp4.h265, sound });
  const { response, read } = await reach(path, {}, PIECE_TIMEOUT_MS, (one) => one.arrayBuffer());
  return {
    from_ms: timeOf(response, 'x-weir-from-ms'),
    until_ms: timeOf(response, 'x-weir-until-ms'),
    type: response.headers.get('content-type') ?? '',
    isConverted: response.headers.get('x-weir-way') === 'transcoded',
    bytes: read,
  };
}

export async function stillAt(source: Source, at_ms: number) {
  const path = pathOf(source, '/still', { at_ms });
  const { response, read } = await reach(path, {}, PIECE_TIMEOUT_MS, (one) => one.blob());
  return { atMs: timeOf(response, 'x-weir-from-ms'), picture: await createImageBitmap(read) };
}

/** `goesOn` is told how many bytes have come. The answer is `null` if it says no. */
export async function exported(source: Source, times: Stretch, goesOn: (bytes: number) => boolean) {
  async function whole({ body }: Response): Promise<Blob | null> {
    const reader = body?.getReader();
    let [chunks, bytes]: [BlobPart[], number] = [[], 0];
    for (let next = await reader?.read(); next?.value; next = await reader?.read()) {
      if (chunks.push(next.value) > CHUNKS_MAX) chunks = [new Blob(chunks)];
      bytes += next.value.length;
      if (!goesOn(bytes)) return reader?.cancel().then(() => null) ?? null;
    }
    return new Blob(chunks);
  }
  const path = pathOf(source, '/export', times);
  const { read } = await reach(path, {}, EXPORT_TIMEOUT_MS, whole);
  // The node would name it by its site's time zone, and the page shows this browser's.
  const began = dateAndTime(times.from_ms).replace(/[-:]/g, '').replace(' ', '-');
  return read && new File([read], `${source.camera}-${began}.mp4`, { type: 'video/mp4' });
}
