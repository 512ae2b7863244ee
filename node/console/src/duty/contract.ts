// What the node says of shifts, duty logs and roll calls.

import type { Fax } from '../fax/contract';

export interface By {
  at_ms: number;
  who: string | null;
  name: string | null;
}

/** One place in a shift. `person` differs from `planned` where somebody stands in. */
export interface Seat {
  person: string;
  name: string;
  planned: string;
  planned_name: string;
  extension: string | null;
  mobile: string | null;
}

export interface Shift {
  starts_ms: number;
  ends_ms: number;
  leader: Seat | null;
  officers: Seat[];
  substitutes: Seat[];
  entry_count: number;
  handed_over: boolean;
}

interface OfSite {
  site: string;
  now_ms: number;
  utc_offset_minutes: number;
  may_write: boolean;
}

export interface Schedule extends OfSite {
  scheduled: boolean;
  shifts: Shift[];
}

export const TOPICS = ['weather', 'rain', 'water', 'works', 'dangers', 'damage'] as const;
export const HOWS = ['telephone', 'fax', 'document', 'in_person', 'system'] as const;
export const ADDITIONS = ['instruction', 'result', 'correction'] as const;
export const ROLES = ['outgoing', 'incoming', 'leader'] as const;
export type Topic = (typeof TOPICS)[number];
export type How = (typeof HOWS)[number];
export type AdditionKind = (typeof ADDITIONS)[number];
export type Role = (typeof ROLES)[number];

export const TEXT_MAX = 1_500;
export const PROPOSAL_MAX = 300;
export const NAME_MAX = 100;

export interface Entry {
  id: string;
  at_ms: number;
  how: How;
  party: string;
  content: string;
  proposal: string;
  handler: string;
  follow: boolean;
  is_open: boolean;
  written: By;
  additions: { kind: AdditionKind; text: string; written: By }[];
}

export interface ProposedLine {
  source: string;
  at_ms: number;
  how: How;
  party: string;
  content_zh: string;
  content_en: string;
}

export interface OpenItem {
  key: string;
  kind:
    | 'alarm' | 'run' | 'matter' | 'line' | 'site' | 'missed_call' | 'emergency_mode' | 'order'
    | 'response' | 'fax';
  text_zh: string;
  text_en: string;
  shift_ms: number | null;
  entry: string | null;
}

export interface ShiftLog extends Shift, OfSite {
  next: Shift;
  /** The reader may not read this site's log, so the lists are empty. */
  is_withheld?: boolean;
  reports: Partial<Record<Topic, { text: string; written: By }>>;
  entries: Entry[];
  /** The oldest first. */
  faxes?: Fax[];
  proposed: ProposedLine[];
  open: OpenItem[];
  hand_over: {
    /** What was open when the first person signed. */
    items: OpenItem[] | null;
    signatures: { role: Role; note: string; written: By }[];
    may_sign: Role[];
  };
}

export interface RollCallRow {
  site: string;
  state: 'waiting' | 'ringing' | 'present' | 'answered' | 'wrong_code' | 'absent' | 'no_telephone'
    | 'not_reached' | 'unknown';
  person: string | null;
  name: string | null;
  number: string | null;
  at_ms: number | null;
}

export interface RollCall {
  id: string;
  site: string;
  called: By;
  until_ms: number;
  is_over: boolean;
  rows: RollCallRow[];
}

export interface RollCallList {
  may_call: boolean;
  roll_calls: RollCall[];
}
