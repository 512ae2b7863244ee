// The stills of the slots whose pictures cannot move.

import { exchange } from '../kit/request';
import { ANSWER_TIMEOUT_MS, type Presence } from './presence';
import type { SeatSlot } from './types';

const STILL_INTERVAL_MS = 2_000;
/** A still that could not be renewed for so long is taken away. */
const STILL_TIMEOUT_MS = 30_000;

interface Still {
  address: string | null;
  cameAtMs: number;
  askAtMs: number;
}

/** A still belongs to its subject too: it must never stand under the next person's name. */
const keyOf = ({ slot, kind, who, name }: SeatSlot) => JSON.stringify([slot, kind, who, name]);

function show(still: Still, picture: Blob | null) {
  if (still.address) URL.revokeObjectURL(still.address);
  still.address = picture && URL.createObjectURL(picture);
  still.cameAtMs = performance.now();
}

export class Stills {
  private readonly held = new Map<string, Still>();

  constructor(private readonly presence: Presence, private readonly onChange: () => void) {}

  of(slot: SeatSlot) {
    return this.held.get(keyOf(slot))?.address ?? null;
  }

  follow(slots: SeatSlot[]) {
    const wanted = slots.filter(({ how }) => how === 'still');
    for (const [key, still] of this.held) {
      if (wanted.some((slot) => keyOf(slot) === key)) continue;
      show(still, null);
      this.held.delete(key);
    }
    for (const slot of wanted) {
      const still = this.held.get(keyOf(slot)) ?? { address: null, cameAtMs: 0, askAtMs: 0 };
      this.held.set(keyOf(slot), still);
      if (performance.now() - still.cameAtMs > STILL_TIMEOUT_MS) show(still, null);
      if (performance.now() >= still.askAtMs) void this.renew(slot, still);
    }
  }

  private async renew(slot: SeatSlot, still: Still) {
    const { presence } = this;
    still.askAtMs = Infinity;
    const picture = await exchange(
      presence.access, presence.path(`/stills/${slot.slot}`), { timeoutMs: ANSWER_TIMEOUT_MS },
      async (response) => (response.ok ? response.blob() : null),
    );
    still.askAtMs = performance.now() + STILL_INTERVAL_MS;
    if (!picture || this.held.get(keyOf(slot)) !== still) return;
    show(still, picture);
    this.onChange();
  }
}
