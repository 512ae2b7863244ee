// Which cameras a wall of pictures shows, and in which order.

export const SIZES = [1, 4, 9, 16] as const;
export type Size = (typeof SIZES)[number];

/** The chosen size; without a choice, the smallest that shows all. */
export function sizeOf(chosen: string | null, cameras: number): Size {
  return SIZES.find((one) => String(one) === chosen) ?? SIZES.find((one) => one >= cameras) ?? 16;
}

/** Those that a person has placed come first; the others keep their order. */
export function arranged<T extends { id: string }>(cameras: T[], placed: string[]): T[] {
  const rank = ({ id }: T) => (placed.includes(id) ? placed.indexOf(id) : placed.length);
  return [...cameras].sort((a, b) => rank(a) - rank(b));
}

/** The placed ids after two cameras have changed places. Only what lies before them is fixed. */
export function swapped(order: string[], placed: string[], one: string, other: string): string[] {
  const upTo = Math.max(order.indexOf(one), order.indexOf(other)) + 1;
  const front = order.slice(0, upTo).map((id) => (id === one ? other : id === other ? one : id));
  return [...new Set([...front, ...placed])];
}
