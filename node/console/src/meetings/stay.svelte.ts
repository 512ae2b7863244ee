// This window's seat in a meeting. It belongs to no page, so it lasts until its person leaves,
// joins another meeting or signs out.

import { untrack } from 'svelte';

import { Seat } from '../../guest/seat/seat';
import type { SeatView } from '../../guest/seat/view';
import { STATUSES } from '../../guest/seat/words';
import { dock } from '../dock/dock.svelte';
import { inLanguage } from '../forms/words';
import { announcer } from '../state/announce.svelte';
import { phone } from '../state/phone.svelte';
import { prefs } from '../state/prefs.svelte';
import { session } from '../state/session.svelte';
import { key } from '../talk/key.svelte';
import { meetingPath } from './contract';

class Stay {
  /** The meeting that `view` is about. */
  id = $state<string | null>(null);
  /** It outlasts the seat, to say why that has ended. */
  view = $state.raw<SeatView | null>(null);
  /** How the next meeting is entered. */
  readonly entry = $state({ camera: true, microphone: true });
  /** How many pictures the page has room for: none while another page is open. */
  tiles = $state(0);
  seat = $state.raw<Seat | null>(null);

  /** What is said to a caller, a loudspeaker or a radio is not for the meeting. */
  readonly isHeld = $derived(phone.current !== undefined || key.down !== null);

  constructor() {
    $effect.root(() => {
      $effect(() => this.#tell((seat, isHeld) => seat.setHeld(isHeld), this.isHeld));
      $effect(() => this.#tell((seat, tiles) => seat.setTiles(tiles), this.tiles));
      $effect(() => void (dock.hasMeeting = this.view !== null));
      $effect(() => {
        if (!session.isStaying || session.standing !== 'in') untrack(() => this.leave());
      });
    });
  }

  #tell<T>(set: (seat: Seat, value: T) => void, value: T) {
    const { seat } = this;
    if (seat) untrack(() => set(seat, value));
  }

  /** The view of this meeting, while the seat is held. */
  in(id: string): SeatView | null {
    return this.id === id && !this.view?.isOver ? this.view : null;
  }

  /** Browsers allow sound and devices only within a click. */
  join(id: string) {
    this.leave();
    const seat: Seat = new Seat({
      base: meetingPath(id),
      headers: { 'weir-language': prefs.lang },
      onChange: (view) => seat === this.seat && this.#show(view),
    });
    [this.id, this.seat] = [id, seat];
    seat.join({ ...this.entry });
  }

  #show(view: SeatView) {
    if (view.isOver && !this.view?.isOver) announcer.say(inLanguage(...STATUSES[view.status][0]));
    this.view = view;
  }

  leave() {
    const { seat } = this;
    [this.id, this.seat, this.view] = [null, null, null];
    seat?.leave();
  }
}

export const stay = new Stay();
