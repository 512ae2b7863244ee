// What the node answers about an incident's lessons and follow-up actions.

import type { Schemas } from '../contract';

export const TEXT_MAX = 800;
export const READ_INTERVAL_MIN_MS = 1_000;
export const ACTIONS_PATH = '/api/v1/incidents/actions';

export type Item = Schemas['ReviewItem'];
export type Items = Schemas['ReviewItems'];
export type ItemState = Item['state'];

export const reviewPath = (id: string) => `/api/v1/incidents/${encodeURIComponent(id)}/review`;
export const itemPath = ({ incident, id }: Item) => `${reviewPath(incident)}/${id}`;
