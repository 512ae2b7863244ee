// What a node says about hotline queues and their agents, as types.

import type { Schemas } from './contract';

export type AgentStatus = Schemas['AgentStatusWord'];
export type PauseReason = Schemas['PauseReason'];
export type AgentState = Schemas['AgentState'];
export type QueueAgent = Schemas['AgentAnswer'];
export type AgentChoice = Schemas['AgentChange'];
export type QueueCaller = Schemas['CallerAnswer'];
/** A queue's figures for today. Rates are from 0 to 1. */
export type QueueFigures = Schemas['FiguresAnswer'];
export type Queue = Schemas['Queue'];
export type QueueList = Schemas['QueuesAnswer'];
