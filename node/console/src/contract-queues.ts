// What a node says about hotline queues and their agents, as types.

export type AgentStatus =
  | 'signed_out' | 'free' | 'ringing' | 'talking' | 'wrap_up' | 'paused'
  /** In a call that is not the queue's, or has just missed one. */
  | 'busy'
  /** Signed in, but on do not disturb or without a telephone that would ring. */
  | 'unavailable'
  /** The agent's site cannot be reached. */
  | 'unknown';

export type PauseReason = 'rest' | 'meal' | 'training' | 'paperwork' | 'other';

export interface AgentState {
  number: string;
  status: AgentStatus;
  /** The node sets `no_answer` after two missed calls. */
  reason: PauseReason | 'no_answer' | null;
  /** Time in this status. */
  for_ms: number;
}

export interface QueueAgent extends AgentState {
  name: string | null;
  site: string;
  calls: number;
  occupancy: number | null;
}

export type AgentChoice =
  | { choice: 'ready' }
  | { choice: 'paused'; reason: PauseReason }
  | { choice: 'signed_out' };

export interface QueueCaller {
  site: string;
  waited_ms: number;
  skill: string | null;
  is_call_back: boolean;
  /** The agent who is being rung for this caller. */
  agent: string | null;
}

/** A queue's figures for today. Rates are from 0 to 1. */
export interface QueueFigures {
  waiting: number;
  longest_wait_ms: number;
  entered: number;
  answered: number;
  answered_in_time: number;
  /** Includes `abandoned_short`. */
  abandoned: number;
  abandoned_short: number;
  overflowed: number;
  call_backs: number;
  turned_away: number;
  handled: number;
  transferred: number;
  agent_hung_up: number;
  service_level: number | null;
  abandon_rate: number | null;
  average_wait_ms: number | null;
  average_handle_ms: number | null;
  occupancy: number | null;
}

export interface Queue {
  number: string;
  name: string;
  site: string;
  /** False if the queue's site cannot be reached: only this site's callers and agents are listed. */
  is_whole: boolean;
  target_s: number;
  /** In order of service. */
  callers: QueueCaller[];
  agents: QueueAgent[];
  figures: QueueFigures;
}

export interface QueueList {
  queues: Queue[];
  own: AgentState | null;
}
