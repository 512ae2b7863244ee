// What a node says about talk groups, radios and emergency kits.

export type MemberState =
  | 'idle' | 'ringing' | 'listening' | 'speaking' | 'transmitting' | 'not_registered' | 'no_answer'
  | 'busy' | 'refused' | 'left' | 'unreachable';
export type RadioKind = 'two_way' | 'short_wave' | 'satellite';
export type KeyState =
  | 'idle' | 'waiting' | 'speaking' | 'denied' | 'preempted' | 'timed_out' | 'lapsed';
export type Attendance =
  | 'waiting' | 'present' | 'silent' | 'no_answer' | 'busy' | 'not_registered' | 'not_reached';

interface Named {
  number: string;
  name: string;
}

interface Party extends Named {
  site: string;
}

export interface Floor {
  group: string;
  granted_by: string;
  /** It is not granted by the first of the group's sites. */
  is_cut: boolean;
  /** An announcement has an empty number. */
  speaker: (Party & { priority: number; is_emergency: boolean; since_ms: number }) | null;
}

export interface TalkGroup extends Named {
  kind: 'fixed' | 'temporary' | 'bridge' | 'all_call';
  sites: string[];
  member_count: number;
  talk_time_max_s: number;
  may_listen: boolean;
  /** The bridge in which this fixed group is merged. */
  bridged_to: string | null;
  /** The id of an open call on it. */
  call: string | null;
  /** `null`: nobody of this site is in it. */
  floor: Floor | null;
}

export interface TalkMember extends Party {
  bearer: 'telephone' | 'console' | 'outside' | RadioKind;
  state: MemberState;
  cost_fen: number | null;
  late_packets: number | null;
}

export interface Radio extends Party {
  kind: RadioKind;
  groups: string[];
  /** `null`: it is another site's. */
  state: MemberState | null;
  fen_per_minute: number;
  /** What the running call has cost so far. */
  cost_fen: number | null;
}

export interface TalkCall {
  id: string;
  kind: 'group_call' | 'all_call' | 'roll_call' | 'temporary' | 'bridge';
  group: string;
  name: string;
  site: string;
  /** By nobody: a plan has opened it. */
  opened: { at_ms: number; who: string | null; name: string | null };
  until_ms: number;
  is_open: boolean;
  members: string[];
  report: (Party & { attendance: Attendance; at_ms: number | null })[] | null;
}

export interface TalkOverview {
  may_command: boolean;
  groups: TalkGroup[];
  radios: Radio[];
  /** The open ones. */
  calls: TalkCall[];
}

export interface TalkEvent {
  /** Changes when groups or calls do. */
  revision: string;
  floors: Floor[];
  lines: { number: string; press: number; group: string | null; state: KeyState }[];
}

export interface Kit {
  site: string;
  name: string;
  node: string;
  state: 'packed' | 'issued' | 'online' | 'offline';
  token_expires_ms: number | null;
}

export interface KitToken {
  site: string;
  name: string;
  node: string;
  token: string;
  expires_ms: number;
  command: string;
  address: string | null;
  /** A password is given only when it is new. */
  accounts: { number: string; password: string | null }[];
  radios: Named[];
  cameras: string[];
  groups: Named[];
}

export const CALLS_PATH = '/api/v1/talk/calls';
export const callPath = (id: string) => `${CALLS_PATH}/${encodeURIComponent(id)}`;
export const groupPath = (number: string) => `/api/v1/talk/groups/${encodeURIComponent(number)}`;
export const kitPath = (site: string) => `/api/v1/kits/${encodeURIComponent(site)}`;
