// What the node says about steering a camera and about its loudspeaker.

import type { Schemas } from '../contract';
import { mintKey } from '../state/api';

export type Steerables = Schemas['SteerableCameras'];
export type Steerable = Steerables['cameras'][number];
export type Standing = Schemas['SteeringState'];
export type Presets = Schemas['SteeringPresets'];
export type Preset = Presets['presets'][number];
export type Loudspeakers = Schemas['CameraLoudspeakers'];

/** Tells two windows of one person apart. */
export const CONSOLE = mintKey();
/** The camera's site may have to sign in at the camera first. */
export const ANSWER_TIMEOUT_MS = 25_000;

export const pathOf = (camera: string, end: string) => (
  `/api/v1/cameras/${encodeURIComponent(camera)}/${end}`
);
