// What the node answers about faxes.

import type { Schemas } from '../contract';

export const FAXES_PATH = '/api/v1/faxes';
export const faxPath = (id: string) => `${FAXES_PATH}/${encodeURIComponent(id)}`;
export const SUBJECT_MAX = 200;
export const NOTE_MAX = 500;
export const NAME_MAX = 100;
export const FILE_MIB_MAX = 16;
export const PAGES_MAX = 50;
export const USUAL_EXPIRY_S = 7_200;

export type FaxStep = Schemas['FaxAction'];
export type Fax = Schemas['Fax'];
export type Faxes = Schemas['FaxesAnswer'];
