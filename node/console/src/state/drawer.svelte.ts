// Which drawer is open beside the page. The focus goes into it, and back when it closes.

import { tick } from 'svelte';
import { onDemand } from './on-demand.svelte';

export type DrawerName = 'plans' | 'zones';

class Drawer {
  open = $state<DrawerName | null>(null);
  /** Whether the tasks were opened beside a page that has no column for them. */
  tasks = $state(false);
  /** The site that was picked for a launch since the drawer opened. */
  site = $state<string | null>(null);
  #opener: Element | null = null;

  show(name: DrawerName, site: string | null = null) {
    if (site || this.open !== name) this.site = site;
    if (!document.activeElement?.closest('#drawer')) this.#opener = document.activeElement;
    this.open = name;
    // On a touch screen a focused field would bring up a keyboard over the list.
    const first = matchMedia('(pointer: coarse)').matches ? 'h2' : '[type="search"]';
    void onDemand.load().then(tick)
      .then(() => document.querySelector<HTMLElement>(`#drawer ${first}`)?.focus());
  }

  close() {
    const hasFocus = document.activeElement?.closest('#drawer');
    this.open = null;
    if (hasFocus && this.#opener instanceof HTMLElement) this.#opener.focus();
  }

  toggle(name: DrawerName) {
    if (this.open === name) this.close();
    else this.show(name);
  }

  closeAll() {
    this.open = null;
    this.tasks = false;
  }
}

export const drawer = new Drawer();
