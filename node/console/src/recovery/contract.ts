// What the node says of its site's recovery from a lost disk.

import type { Schemas } from '../contract';

export const RECOVERY_PATH = '/api/v1/recovery';

export type Recovery = Schemas['Recovery'];
