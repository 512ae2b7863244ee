// What is typed into a form and not yet saved. It outlives the dialog, a reload of the tab and an
// ended session, and belongs to the person who typed it.

import { session } from '../state/session.svelte';

type Fields = Record<string, string | boolean>;

/** Made while a component starts. Only what differs from `initial` is stored. */
export class Draft<T extends Fields> {
  fields: T;
  /** It began with text from an earlier time. */
  isRestored: boolean;
  readonly #store: string;
  readonly #initial: T;

  constructor(key: string, initial: T) {
    this.#store = `weir.draft.${session.who?.person}.${key}`;
    this.#initial = initial;
    const stored = this.#read();
    this.fields = $state({ ...initial, ...stored });
    this.isRestored = $state(Object.keys(stored).length > 0);
    $effect(() => this.#write(
      Object.entries(this.fields).filter(([name, value]) => value !== initial[name]),
    ));
  }

  discard() {
    Object.assign(this.fields, this.#initial);
    this.isRestored = false;
    this.#write([]);
  }

  #read(): Partial<T> {
    try {
      return JSON.parse(sessionStorage.getItem(this.#store) ?? '{}') as Partial<T>;
    } catch {
      return {};
    }
  }

  #write(changed: [string, unknown][]) {
    try {
      if (changed.length === 0) sessionStorage.removeItem(this.#store);
      else sessionStorage.setItem(this.#store, JSON.stringify(Object.fromEntries(changed)));
    } catch {
      // Without the browser's store it lasts as long as the dialog.
    }
  }
}
