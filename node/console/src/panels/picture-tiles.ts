// What the tiles of a page share. A tile that has no picture of its own yet shows that of another
// tile of the same camera, so that an enlarged picture moves from its first moment.

/** When a picture was fresh; neither clock stands still or jumps in both. */
export type Fresh = { steady: number; wall: number };

export function freshBefore(ms: number): Fresh {
  return { steady: performance.now() - ms, wall: Date.now() - ms };
}

export interface Shown {
  source: HTMLVideoElement | HTMLCanvasElement;
  fresh: Fresh;
  still: boolean;
  frames: number;
}

export interface Tile {
  shows: () => Shown | null;
  offer: (shown: Shown) => void;
}

const tiles = new Map<string, Set<Tile>>();

/** Until what it returns is called. */
export function join(camera: string, tile: Tile): () => void {
  const all = tiles.get(camera) ?? new Set();
  const [other] = [...all].map((one) => one.shows()).filter((one) => one !== null);
  if (other !== undefined) tile.offer(other);
  tiles.set(camera, all.add(tile));
  return () => {
    all.delete(tile);
    if (all.size === 0) tiles.delete(camera);
  };
}

export function share(camera: string, tile: Tile) {
  for (const other of tiles.get(camera) ?? []) {
    const shown = other === tile ? null : tile.shows();
    if (shown !== null) other.offer(shown);
  }
}

/** Starts pictures that a browser starts only when it is touched, as an iPhone that saves power
 *  does. One touch is for all. */
export const untouched = new Set<() => void>();

export function touched() {
  for (const start of untouched) start();
}
