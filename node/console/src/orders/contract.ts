// What the node answers about gate orders (调度令).

import type { Actor } from '../contract';

export const ORDERS_PATH = '/api/v1/gate-orders';
export const orderPath = (id: string) => `${ORDERS_PATH}/${encodeURIComponent(id)}`;
export const POLL_INTERVAL_MS = 3_000;
export const NOTE_MAX = 500;

export const ORDER_KINDS = ['release', 'diversion', 'other'] as const;
export const FIGURES = ['outflow', 'level', 'gates_open', 'turbines'] as const;
export type Figure = (typeof FIGURES)[number];
export type Figures = Record<Figure, number | null>;
/** The node reads the text, so that a mistyped number is refused and not rounded. */
export type TypedFigures = Record<Figure, string>;

export type OrderStep =
  | 'edit' | 'review' | 'sign' | 'sign_for' | 'warn' | 'begin' | 'report' | 'close' | 'withdraw';
export type OrderState =
  | 'draft' | 'reviewed' | 'issued' | 'signed_for' | 'under_way' | 'reported' | 'deviates' | 'done'
  | 'withdrawn' | 'replaced';
export type SignedBy = Actor & { at_ms: number };

export interface GateOrder {
  id: string;
  /** Empty until it is signed, unless somebody gave one. */
  number: string;
  state: OrderState;
  is_open: boolean;
  /** It was open when the site lost its disk, and nobody has confirmed how it stands. */
  is_unknown: boolean;
  /** It is signed here, and its site is out of reach and does not have it. */
  is_undelivered: boolean;
  /** A draft that is to be carried out as soon as it is signed. */
  is_immediate: boolean;
  awaits_writing: boolean;
  awaits_withdrawal: boolean;
  /** Its site has not signed for the withdrawal and is out of reach. */
  is_withdrawal_cut_off: boolean;
  revision: number;
  from: string;
  to: string;
  kind: (typeof ORDER_KINDS)[number];
  authority: string;
  object: string;
  basis: string;
  instruction: string;
  copies: string;
  approval: string;
  execute_at_ms: number;
  figures: Figures;
  summary_zh: string;
  summary_en: string;
  station: string | null;
  needs_warning: boolean;
  warning_plan: string | null;
  replaces: string | null;
  replaced_number: string;
  drafted: SignedBy;
  reviewed: SignedBy | null;
  signed: SignedBy | null;
  signed_for: SignedBy | null;
  warned: SignedBy | null;
  reported: Figures | null;
  measured: { element: string; value: number; at_ms: number }[];
  /** The names of who may sign it, until it is signed. */
  signers: string[];
  /** The numbers of other orders for the same site that are issued and not reported either. */
  also_in_force: string[];
  /** What the viewer may do at this node. */
  steps: OrderStep[];
  trail: { at_ms: number; text_zh: string; text_en: string; recording: string | null }[];
}

export interface GateOrders {
  orders: GateOrder[];
  /** The site that issues what is drafted at this node. */
  site: string;
  may_draft_for: string[];
  older_ms: number | null;
}
