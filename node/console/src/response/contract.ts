// What the node answers about emergency responses and public warnings.

import type { Schemas } from '../contract';

/** The gravest is last. */
export const RESPONSE_LEVELS = ['IV', 'III', 'II', 'I'] as const;
export type ResponseLevel = Schemas['ResponseLevel'];
export const HAZARDS = ['flood', 'drought', 'typhoon'] as const;
export type Hazard = Schemas['ResponseHazard'];
export const WARNING_LEVELS = ['blue', 'yellow', 'orange', 'red'] as const;

export const DOCUMENT_MAX = 60;
export const AREA_MAX = 200;
export const REPORT_MAX = 1_500;
export const AUTHORITY_MAX = 100;
export const WARNING_TEXT_MAX = 1_000;

export const WARNINGS_PATH = '/api/v1/warnings';
export const liftPath = (id: string) => `${WARNINGS_PATH}/${encodeURIComponent(id)}/lift`;
export const capPath = (id: string) => `${WARNINGS_PATH}/${encodeURIComponent(id)}/cap`;
export const responsePath = ({ site, hazard }: { site: string; hazard: Hazard }) => (
  `/api/v1/responses/${encodeURIComponent(site)}/${hazard}`
);

export type SignedBy = Schemas['WrittenBy'];
/** What a level switches on. */
export type Measures = Schemas['ResponseMeasures'];
export type Declaration = Schemas['DeclarationAnswer'];
export type EmergencyResponse = Schemas['EmergencyResponse'];
export type Responses = Schemas['ResponsesAnswer'];

/** What the declaration dialog is opened for. */
export interface DeclarationTask {
  act: 'declare' | 'change' | 'end';
  site: string;
  hazard: Hazard;
  level: ResponseLevel;
}

export type PublicWarning = Schemas['PublicWarning'];
/** The kind of an incident, and the plans that go with it. */
export type Classification = Partial<Pick<Schemas['Incident'], 'kind' | 'plans'>>;
