// Tells the parts of the overview that they stand inside a replay. There they show its
// moment, read nothing live, and lead nowhere.

import { getContext, setContext } from 'svelte';

export interface Past {
  readonly atMs: number;
  isRunning: (site: string) => boolean;
}

const KEY = Symbol();

export const setPast = (past: Past) => setContext(KEY, past);
export const getPast = () => getContext<Past | undefined>(KEY);
