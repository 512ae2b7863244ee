// Whom a link is for and how that mobile connects, as the forms of field units and meetings ask it.

import { live } from '../state/live.svelte';
import type { FieldLink } from './contract';

export function newHolder() {
  const way: FieldLink['way'] = live.overview?.local_mode.on ? 'wifi' : 'edge';
  return { name: '', person: '', way, origin: location.origin };
}

/** As the node takes it. */
export function holderOf({ name, person, way, origin }: ReturnType<typeof newHolder>) {
  return {
    name: name.trim() || null, person: person || null, way,
    origin: (way === 'wifi' && origin.trim()) || null,
  };
}
