// What the node answers about field links, and where it is asked.

import type { Schemas } from '../contract';

export type FieldLink = Schemas['FieldLink'];
export type FieldLinks = Schemas['FieldLinks'];

export const LINKS_PATH = '/api/v1/field-links';

/** The page of field units, with this unit's picture open. */
export const pictureLink = (id: string) => `#/field/${id}`;
