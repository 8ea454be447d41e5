/** What the manager answers, as its OpenAPI document has it. What newer managers add is optional here. */
import type { Lineage } from './restore';
import type { NodeRole, ServerlessTable } from './serverless';
import type { EvictionPolicy, Limits } from './tenants';

export type Role = 'viewer' | 'operator' | 'admin';
export type Severity = 'info' | 'warning' | 'error';
export type NodeState = 'alive' | 'suspect' | 'dead';

/** The etag of what somebody changes, as they have seen it; null: they have seen that there is none. Somebody else's change is then not lost. */
export type Seen = string | null | undefined;

export interface Session {
  account?: string;
  token?: string;
  role: Role;
  /** Absent for a cluster-wide session. */
  tenant?: string;
  csrf?: string;
  currency?: string;
  standalone?: boolean;
  expiresAt?: string;
}

export interface Cluster {
  clusterId: string;
  createdAt: string;
  softwareVersion: string;
  featureLevel?: number;
  topologyVersion: number;
  tables: number;
  slots: number;
  runningJobs: number;
  nodes: Record<NodeState | 'behind', number>;
  grafanaUrl?: string;
  /** Of the live nodes. A standalone server counts once. */
  memoryUsedBytes?: number;
  diskFreeBytes?: number;
  standalone?: boolean;
}

export interface Node {
  id: number;
  name?: string;
  roles?: NodeRole[];
  /** The table that a compute node is assigned to. */
  table?: string;
  host: string;
  clientPort: number;
  peerPort: number;
  adminPort: number;
  zone: string;
  state: NodeState;
  leaving: boolean;
  draining?: boolean;
  softwareVersion: string;
  registeredAt: string;
  /** That it leads. */
  slots: number;
  silentMs: number;
  appliedVersion: number;
  startedAt?: string;
  keys?: number;
  operations?: number;
  operationsPerSecond?: number;
  latencyP50Us?: number;
  latencyP99Us?: number;
  connections?: number;
  memoryUsedBytes?: number;
  diskUsedBytes?: number;
  diskFreeBytes?: number;
  trouble?: string;
}

export interface SlotRange {
  from: number;
  to: number;
  /** Missing where it is only planned. */
  epoch?: number;
  /** Of a raft table. */
  group?: number;
  term?: number;
  leader: number;
  replicas: number[];
  learners?: number[];
  inStep?: number[];
}

export interface Table {
  /** Changes in a restore in place or a swap, while the name and `database` stay. */
  id: number;
  /** What {@link Seen} takes. */
  etag?: string;
  name: string;
  slots: number;
  state: 'creating' | 'ready' | 'dropping';
  blocked: boolean;
  crossSlot: 'atomic' | 'refuse' | 'serve';
  crossSlotShare?: number;
  log?: 'binlog' | 'raft' | 'wal';
  partition?: 'hash' | 'range';
  replicas: number;
  acks: string;
  password: boolean;
  createdAt: string;
  leaders: { node: number; slots: number }[];
  operationsPerSecond?: number;
  keys?: number;
  bytes?: number;
  /** Of a tenant's table: what counts towards its storage. */
  storedBytes?: number;
  serverless?: ServerlessTable;
  lineage?: Lineage;
  tenant?: string;
  /** The index for SELECT. */
  database?: number;
  limits?: Limits;
  eviction?: EvictionPolicy;
}

/** The response to a suspend or wake. */
export interface Activation extends Table {
  done: boolean;
  waiting: string;
}

export interface NewTable {
  name: string;
  slots: number;
  password?: string;
  replicas?: number;
  acks?: string;
  log?: 'binlog' | 'raft';
  serverless?: boolean;
  suspendAfter?: string;
  retention?: string;
  crossSlot?: Table['crossSlot'];
}

export interface User {
  etag?: string;
  name: string;
  enabled: boolean;
  anyPassword: boolean;
  passwords: number;
  rules: string[];
}

export type JobStatus = 'running' | 'paused' | 'cancelling' | 'done' | 'failed' | 'cancelled';

export interface JobStep {
  name: string;
  text: string;
  status: 'pending' | 'running' | 'done';
  startedAt?: string;
  finishedAt?: string;
}

export interface Job {
  id: number;
  kind: string;
  status: JobStatus;
  table?: string;
  tableId?: number;
  node?: string;
  nodeId?: number;
  /** Of a job that is about many. */
  tables?: string;
  by: string;
  createdAt: string;
  finishedAt?: string;
  error: string;
  waiting: string;
  progress: string;
  steps: JobStep[];
  controls?: ('pause' | 'resume' | 'cancel')[];
  priority?: 'clients' | 'speed';
  heldBack?: { nodeId: number; work: string; reason: 'clients' | 'rate-limit'; seconds: number; cpuPercent: number; bytesPerSecond: number }[];
  slots?: { done: number; total: number };
  bytes?: { done: number; total: number; perSecond: number };
  work?: { done: number; total: number; unit: string };
  etaSeconds?: number;
  /** `replaces`: the local name of the table that is restored in place. `table` then names its replaced state. */
  result?: { replaces?: string; discarded?: string; dropped?: string; unconfirmed?: string };
}

export interface Move {
  table: string;
  from: number;
  to: number;
  source: number;
  target: number;
  leader: boolean;
  bytes: number;
}

export interface Plan {
  moves: Move[];
  slots: number;
  bytes: number;
  /** Also those that nothing changes for. */
  nodes: { node: number; slotsBefore: number; slotsAfter: number; replicasChange: number }[];
  notes?: string[];
}

/** Where the slots of a table would go that is not there yet. */
export interface Placement {
  slots: number;
  ranges: SlotRange[];
  notes: string[];
}

export interface MoveOrder {
  table: string;
  /** Ranges with commas; all that `from` has when missing. */
  slots?: string;
  from?: number;
  to: number;
}

export interface Alert {
  code: string;
  severity: Severity;
  text: string;
  hint: string;
  since: string;
  node?: number;
  table?: string;
}

export interface Occurrence {
  id: number;
  at: string;
  kind: string;
  severity: Severity;
  text: string;
  node?: number;
  table?: string;
  job?: number;
}

/** Slots that nobody leads just now. */
export interface Failover {
  /** Why leaders that are gone are not replaced; empty when they are. */
  brake: string;
  waiting: { table: string; tableId: number; from: number; to: number; why: string }[];
}

export type SeriesName = 'operations' | 'p50' | 'p99' | 'memory' | 'disk' | 'connections' | 'keys' | 'capacity' | 'load' | 'readers' | 'writers';

export interface History {
  stepSeconds: number;
  from: string;
  /** Null: nobody measured then. */
  series: Partial<Record<SeriesName, (number | null)[]>>;
}

export interface SlowCommand {
  id: number;
  at: string;
  micros: number;
  command: string;
  arguments?: string[];
  client?: string;
  table?: string;
}

/** Without `key` for those who may not see data; it is text, as redis-cli writes what is none. */
export interface HotKey {
  key?: string;
  table: string;
  slot: number;
  node: number;
  operationsPerSecond: number;
  readsPerSecond: number;
  writesPerSecond: number;
}

export interface BigKey {
  key?: string;
  slot: number;
  node: number;
  type: string;
  elements?: number;
  bytes: number;
}

export interface Account {
  etag?: string;
  name: string;
  role: Role;
  createdAt?: string;
}

export interface Token {
  id: number;
  name: string;
  role: Role;
  createdAt: string;
  expired: boolean;
  expiresAt?: string;
  /** The token itself, once, when it was made. */
  token?: string;
}

export interface AuditEntry {
  id: number;
  at: string;
  by: string;
  from: string;
  action: string;
  subject: string;
  outcome: string;
  before?: unknown;
  after?: unknown;
}
