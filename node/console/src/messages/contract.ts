// What the node answers about messages.

import type { Schemas } from '../contract';

export const MESSAGES_PATH = '/api/v1/messages';
export const CHOICES_PATH = '/api/v1/message-choices';
export const messagePath = (id: string) => `${MESSAGES_PATH}/${encodeURIComponent(id)}`;
export const POLL_INTERVAL_MS = 3_000;
export const SUBJECT_MAX = 100;
export const TEXT_MAX = 1_000;
export const TEXT_PLACEHOLDER = '{text}';
export const DUTY_ROSTER = 'roster:site.duty';

/** Those that need a person come first. */
export const DELIVERY_STATES = [
  'failed', 'expired', 'unknown', 'waiting', 'sending', 'sent', 'cancelled',
] as const;
export type DeliveryState = Schemas['DeliveryState'];
export type Channel = Schemas['MessageChannel'];
export type Delivery = Schemas['MessageDelivery'];
export type Message = Schemas['Message'];
export type Messages = Schemas['MessagesAnswer'];
export type AddresseeChoice = Schemas['AddresseeChoice'];

export const CHOICE_GROUPS = ['recipients', 'rosters', 'people'] as const;

export type MessageChoices = Schemas['MessageChoices'];
