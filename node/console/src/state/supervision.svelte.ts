// Which supervision this person is offered, and on whom. The node decides on every call
// whether it is allowed.

import type { CallLine, PhoneCall, SupervisionVerb } from '../contract';
import { ask } from './api';
import { live } from './live.svelte';
import { phone } from './phone.svelte';
import { session } from './session.svelte';
import { parseSupervisionCode, verbOf, VERBS } from './supervision-code';

/** After the prefix of a site. Longer numbers with the same first digits are outside ones. */
const EXTENSION = /^\d{3}$/;
const CONFERENCE_ROOM = /^5\d\d$/;

export interface Party {
  number: string;
  name: string | null;
}

export interface SupervisionRequest {
  verb: SupervisionVerb;
  who: string;
  emergency: boolean;
  /** Whether the call goes on. A code names a party, so it would hit that party's next call. */
  stands: () => boolean;
  run: () => void;
}

class Supervision {
  confirming = $state.raw<SupervisionRequest | null>(null);
  #rights = $state.raw<{ person: string; verbs: SupervisionVerb[] } | null>(null);
  #directory = $derived(live.overview?.directory_version);

  verbs: SupervisionVerb[] = $derived.by(() => {
    const rights = this.#rights;
    if (rights === null || rights.person !== session.who?.person) return [];
    return VERBS.filter((verb) => rights.verbs.includes(verb));
  });

  /** For an effect: reads the rights, and again after a reconnect or a change of the directory. */
  watchRights() {
    void this.#directory;
    const person = session.who?.person;
    if (person === undefined || live.link !== 'live') return;
    ask<{ verbs: SupervisionVerb[] }>('/api/v1/supervision').then(
      ({ verbs }) => (this.#rights = { person, verbs }),
      // An older node has no supervision, and nothing is offered.
      () => {},
    );
  }

  request(request: SupervisionRequest) {
    if (cutsOff(request.verb)) this.confirming = request;
    else request.run();
  }
}

export function cutsOff(verb: SupervisionVerb): boolean {
  return verb === 'take_over' || verb === 'release';
}

/** The verb that was last asked for by a digit, from a key or from the number pad. */
export function requestedVerb({ call }: PhoneCall): SupervisionVerb | undefined {
  return phone.lastDigits?.call === call ? verbOf(phone.lastDigits.digits) : undefined;
}

/** The other party, once the node lists a supervising call as an ordinary one. */
export function takenOver(call: PhoneCall): Party | null {
  if (parseSupervisionCode(call.with) === null) return null;
  const line = live.calls?.live.find(({ id }) => id === call.call);
  if (line === undefined || parseSupervisionCode(line.dialled) !== null) return null;
  return line.from === live.phone?.number
    ? { number: line.dialled, name: line.dialled_name }
    : { number: line.from, name: line.from_name };
}

function isExtension(number: string): boolean {
  const fits = live.sites.some(({ prefix }) => {
    const rest = number.slice(prefix.length);
    return number.startsWith(prefix) && EXTENSION.test(rest) && !CONFERENCE_ROOM.test(rest);
  });
  return fits || live.people.some(({ person }) => person.extension === number);
}

/** The extensions in somebody else's established call. */
export function supervisedParties(call: CallLine): Party[] {
  if (call.state !== 'talked' || parseSupervisionCode(call.dialled) !== null) return [];
  const caller = { number: call.from, name: call.from_name };
  const number = call.by ?? call.dialled;
  const dialledName = number === call.dialled ? call.dialled_name : null;
  const callee = { number, name: call.by_name ?? dialledName };
  if (caller.number === live.phone?.number || number === live.phone?.number) return [];
  // An outgoing call is answered by a gateway, whose extension stands for many calls.
  const outgoing = !call.emergency && isExtension(call.from) && !isExtension(call.dialled)
    && /^\+?\d+$/.test(call.dialled);
  const parties = outgoing || number === caller.number ? [caller] : [caller, callee];
  return parties.filter((party) => isExtension(party.number));
}

export const supervision = new Supervision();
