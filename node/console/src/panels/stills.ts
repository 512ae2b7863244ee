// Fetches a camera's stills, one after the other.

import { stillOf } from '../state/api';
import { pause } from '../state/wire';
import { freshBefore, type Fresh } from './picture-tiles';

/** A browser has six connections to the node, and a wall must leave some for alarms and calls. */
const REQUESTS_MAX = 2;

const requests = new Set<Promise<unknown>>();

interface Stills {
  camera: string;
  /** The end of their address. */
  which: string;
  everyMs: number;
  draw: (bitmap: ImageBitmap, at: Fresh) => void;
}

export async function followStills(stills: Stills, stop: AbortSignal) {
  for (; ; await pause(stills.everyMs, stop)) {
    while (requests.size >= REQUESTS_MAX) await Promise.race(requests);
    if (stop.aborted) return;
    // None yet, or the node is away: the tile goes on counting the age of the last.
    const request: Promise<unknown> = fetchOne(stills, stop)
      .catch(() => {}).finally(() => requests.delete(request));
    requests.add(request);
    await request;
  }
}

async function fetchOne({ camera, which, draw }: Stills, stop: AbortSignal) {
  const asked = performance.now();
  const { picture, ageMs } = await stillOf(camera, which);
  const bitmap = await createImageBitmap(picture);
  if (!stop.aborted) draw(bitmap, freshBefore(performance.now() - asked + ageMs));
  bitmap.close();
}
