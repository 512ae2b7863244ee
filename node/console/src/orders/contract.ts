// What the node answers about gate orders (调度令).

import type { Schemas } from '../contract';

export const ORDERS_PATH = '/api/v1/gate-orders';
export const orderPath = (id: string) => `${ORDERS_PATH}/${encodeURIComponent(id)}`;
export const POLL_INTERVAL_MS = 3_000;
export const NOTE_MAX = 500;

export const ORDER_KINDS = ['release', 'diversion', 'other'] as const;
export const FIGURES = ['outflow', 'level', 'gates_open', 'turbines'] as const;
export type Figure = (typeof FIGURES)[number];
export type Figures = Schemas['OrderFigures'];
/** The node reads the text, so that a mistyped number is refused and not rounded. */
export type TypedFigures = Record<Figure, string>;
export type OrderStep = Schemas['OrderStep'];
export type OrderState = Schemas['OrderState'];
export type SignedBy = Schemas['WrittenBy'];
export type GateOrder = Schemas['GateOrder'];
export type GateOrders = Schemas['GateOrdersAnswer'];
