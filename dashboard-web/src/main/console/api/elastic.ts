/** Response types for scaling, revisions, regions and raft groups. The OpenAPI document describes the fields. */

export type ReadConsistency = 'strong' | 'session' | 'eventual';

export type ComputeClass = 'auto' | 'shared' | 'dedicated';
export type Promotion = 'none' | 'load' | 'crash';

export interface ComputeAssignment {
  node: number;
  name: string;
  host: string;
  revision: string;
  role: 'writer' | 'reader' | 'target' | 'departing';
  ready: boolean;
  fromSlot?: number;
  toSlot?: number;
  lagBytes?: number;
  lagMs?: number;
}

/** Tenants get only the read consistency and the compute class. */
export interface Layout {
  readConsistency?: ReadConsistency;
  computeClass?: ComputeClass;
  promotion?: Promotion;
  compute?: ComputeAssignment[];
  handover?: { reason: string };
  layoutWaiting?: string;
  layoutError?: string;
}

export type Dimension = 'units' | 'readers' | 'writers';
export type Size = Record<Dimension, number>;
export type Bounds = Record<'min' | 'max', Size>;

export interface Scaling extends Bounds {
  desired: Size;
  reason: string;
  load?: { demandUnits: number; readShare: number };
}

export interface Revision {
  name: string;
  image: string;
  idleNodes: number;
  activeNodes: number;
  tables: number;
  wantedTables: number;
}

export interface RolloutScope {
  percent: number;
  region: string;
  tenantPrefix: string;
}

export interface Rollout {
  tables: number;
  pending: number;
  error: string;
  revisions: Revision[];
  rules: (RolloutScope & { revision: string })[];
}

export interface Region {
  name: string;
  gateways: string[];
  tls: boolean;
}

export interface Standby {
  role: 'none' | 'primary' | 'fenced' | 'standby' | 'promoted';
  clusterId: string;
  source: string;
  completeUntil?: string;
  lagMs?: number;
  lossless: boolean;
  tables: number;
  tablesBehind: number;
  behind: { table: string; reason: string }[];
  tablesUnreadable: number;
  unreadable: { table: string; reason: string }[];
  error: string;
}

export interface Regions {
  local: string;
  regions: Region[];
  homes: { tenant: string; region: string }[];
}

export interface RaftMember {
  node: number;
  role: 'leader' | 'follower' | 'unreachable';
  term?: number;
  appliedIndex?: number;
  lag?: number;
  inSync: boolean;
  error?: string;
}

export interface RaftGroup {
  id: number;
  state: 'healthy' | 'degraded' | 'unavailable';
  term: number;
  commitIndex: number;
  slots: number;
  tableCount: number;
  tables: string[];
  members: RaftMember[];
}
