// What the node says of shifts, duty logs and roll calls.

import type { Schemas } from '../contract';

export type By = Schemas['WrittenBy'];
/** One place in a shift. `person` differs from `planned` where somebody stands in. */
export type Seat = Schemas['ShiftMember'];
export type Shift = Schemas['Shift'];
export type Schedule = Schemas['ShiftsAnswer'];

export const TOPICS = ['weather', 'rain', 'water', 'works', 'dangers', 'damage'] as const;
export const HOWS = ['telephone', 'fax', 'document', 'in_person', 'system'] as const;
export const ADDITIONS = ['instruction', 'result', 'correction'] as const;
export const ROLES = ['outgoing', 'incoming', 'leader'] as const;
export type Topic = Schemas['ReportTopic'];
export type How = Schemas['LogChannel'];
export type AdditionKind = Schemas['AdditionKind'];
export type Role = Schemas['SignerRole'];

export const TEXT_MAX = 1_500;
export const PROPOSAL_MAX = 300;
export const NAME_MAX = 100;

export type Entry = Schemas['LogEntry'];
export type ProposedLine = Schemas['ProposedLine'];
export type OpenItem = Schemas['OpenItem'];
export type ShiftLog = Schemas['ShiftDetail'];
export type RollCallRow = Schemas['RollCallRow'];
export type RollCall = Schemas['RollCall'];
export type RollCallList = Schemas['RollCallsAnswer'];
