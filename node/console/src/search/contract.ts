// What the node answers to searches of the journal and about incidents.

import type { Schemas } from '../contract';

export const KINDS = [
  'call', 'conference', 'page', 'plan', 'message', 'fax', 'picture', 'recording', 'footage',
  'alarm', 'note', 'duty', 'incident', 'order', 'response', 'system',
] as const;
export type Kind = Schemas['FactKind'];

export const TITLE_MAX = 100;
export const NOTE_MAX = 1_500;
export const INCIDENTS_PATH = '/api/v1/incidents';
export const incidentPath = (id: string) => `${INCIDENTS_PATH}/${encodeURIComponent(id)}`;

export type Fact = Schemas['SearchFact'];
/** One order, call or alarm, however many facts it has left. */
export type Line = Schemas['SearchLine'];
/** An entry of the duty log stands at the time that it states. */
export const ownTime = (line: Line) => line.stated_ms ?? line.at_ms;
export type Coverage = Pick<SearchPage, 'missing' | 'lost' | 'unindexed' | 'restricted_to'>;
export type SearchPage = Schemas['SearchAnswer'];
export type Details = Schemas['DetailsAnswer'];
export type Extent = Pick<Incident, 'sites' | 'from_ms' | 'until_ms'>;
export type Incident = Schemas['Incident'];
export type Timeline = Schemas['TimelineAnswer'];
