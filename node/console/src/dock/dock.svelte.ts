// What the parts of the dock share.

import { tick } from 'svelte';

import type { PhoneCall } from '../contract';
import { phone } from '../state/phone.svelte';

class DockState {
  /** The element above the dock that holds the floating cards. */
  cards = $state<HTMLElement>();
  /** On a narrow screen, the controls that do not fit into one row are shown too. */
  isUnfolded = $state(false);
  /** This window has a seat in a video meeting, whose code is loaded on demand. */
  hasMeeting = $state(false);

  /** The call in the dock itself. A second caller does not move the keys of the present call. */
  call: PhoneCall | undefined = $derived(
    phone.current ?? phone.ringing[0] ?? phone.calls.find((one) => one.state === 'held'),
  );

  /** Gives a control of the dock the focus, even if it is folded away. */
  async focus(id: string) {
    const control = document.getElementById(id);
    if (control?.offsetParent === null) {
      this.isUnfolded = true;
      await tick();
    }
    control?.focus();
  }
}

export const dock = new DockState();
