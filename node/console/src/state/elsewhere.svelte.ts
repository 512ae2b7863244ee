// The consoles of other nodes at which this session can go on, and the ticket that lets it.
// Both are fetched ahead, because they are needed when this node no longer answers. The ticket
// is as good as the password while it lasts, so it is kept in memory only.

import type { Elsewhere, OtherConsole } from '../contract';
import { ask } from './api';
import { session } from './session.svelte';

/** A ticket lasts 30 minutes; asking also renews the cookie. */
const RENEW_INTERVAL_MS = 5 * 60_000;

function isSecure({ url }: OtherConsole): boolean {
  try {
    return new URL(url).protocol === 'https:';
  } catch {
    return false;
  }
}

class OtherConsoles {
  #offer = $state.raw<Elsewhere | null>(null);

  /** Those of the own site first. */
  all: OtherConsole[] = $derived.by(() => {
    const rank = ({ site }: OtherConsole) => Number(site !== session.who?.site);
    return (this.#offer?.consoles ?? []).filter(isSecure).sort((a, b) => rank(a) - rank(b));
  });

  /** A failure keeps the last ticket, which may still be valid. */
  async renew(): Promise<void> {
    if (!session.isStaying) return;
    const person = session.who?.person;
    const offer = await ask<Elsewhere>('/api/v1/session/elsewhere').catch(() => null);
    if (offer !== null && session.who?.person === person) this.#offer = offer;
  }

  goOnAt({ url }: OtherConsole) {
    const ticket = encodeURIComponent(this.#offer?.ticket ?? '');
    location.assign(`${url.replace(/\/$/, '')}/#resume=${ticket}`);
  }

  /** While somebody is signed in. */
  start(): () => void {
    void this.renew();
    const timer = setInterval(() => void this.renew(), RENEW_INTERVAL_MS);
    return () => {
      clearInterval(timer);
      this.#offer = null;
    };
  }
}

export const otherConsoles = new OtherConsoles();
