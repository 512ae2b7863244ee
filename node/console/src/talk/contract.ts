// What a node says about talk groups, radios and emergency kits.

import type { Schemas } from '../contract';

export type MemberState = Schemas['TalkMemberState'];
export type RadioKind = Schemas['RadioKind'];
export type KeyState = Schemas['KeyState'];
export type Attendance = Schemas['TalkAttendance'];
export type Floor = Schemas['TalkFloor'];
export type TalkGroup = Schemas['TalkGroup'];
export type TalkMember = Schemas['TalkMember'];
export type Radio = Schemas['Radio'];
export type TalkCall = Schemas['TalkCall'];
export type TalkOverview = Schemas['TalkAnswer'];
export type TalkEvent = Schemas['TalkEvent'];
export type Kit = Schemas['Kit'];
export type KitToken = Schemas['KitToken'];

export const CALLS_PATH = '/api/v1/talk/calls';
export const callPath = (id: string) => `${CALLS_PATH}/${encodeURIComponent(id)}`;
export const groupPath = (number: string) => `/api/v1/talk/groups/${encodeURIComponent(number)}`;
export const kitPath = (site: string) => `/api/v1/kits/${encodeURIComponent(site)}`;
