// What the boards of calls and conferences say about the console's own telephone.

import type { CallLine, Conference, ConferenceMember, PhoneCall } from '../contract';
import { live } from './live.svelte';
import { phone } from './phone.svelte';
import { session } from './session.svelte';
import { parseSupervisionCode } from './supervision-code';

/** The conference that a call is with. */
export function conferenceOf(call: PhoneCall): Conference | undefined {
  return live.conferences?.find((one) => one.number === call.with);
}

/** The console's call with a conference, unless it is over. */
export function callWith(conference: Conference): PhoneCall | undefined {
  return phone.calls.find((one) => one.with === conference.number && one.state !== 'ended');
}

/** Whoever sits here, once in the conference: by name if invited, else by number. */
export function ownMember(conference: Conference): ConferenceMember | undefined {
  const names = [session.who?.person, phone.number];
  return conference.members.find((one) => one.state === 'joined' && names.includes(one.who));
}

/** The call that talks now, if its other party can be sent on. */
export function transferable(): PhoneCall | undefined {
  const call = phone.current;
  if (call?.state !== 'talking' || parseSupervisionCode(call.with) !== null) return undefined;
  return conferenceOf(call) === undefined ? call : undefined;
}

/** The number that has parked a call of this node; `null`: it is not parked here. */
export function parkedBy(call: CallLine): string | null {
  if (!call.here || call.state !== 'ringing') return null;
  return /^\*7(\d+)$/.exec(call.dialled)?.[1] ?? null;
}
