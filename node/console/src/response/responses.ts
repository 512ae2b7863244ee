// The responses, shared so that the badge shows at once what was changed on the page.

import { Polled } from '../state/polled.svelte';
import type { Responses } from './contract';

export const POLL_INTERVAL_MS = 10_000;
export const NUMERALS = { IV: 'Ⅳ', III: 'Ⅲ', II: 'Ⅱ', I: 'Ⅰ' };

export const responses = new Polled<Responses>('/api/v1/responses');
