/** Response types for serverless tables, their services and the feature level. The OpenAPI document describes the fields. */
import type { Layout } from './elastic';

export type Phase = 'suspended' | 'waking' | 'active' | 'suspending';
export type NodeRole = 'data' | 'gateway' | 'compute' | 'wal' | 'storage';
export type ComputeState = 'idle' | 'starting' | 'assigned' | 'silent';

export interface UploadLag {
  uploadLagBytes: number;
  uploadLagMs: number;
}

export interface Tiering {
  hotBytes: number;
  coldBytes: number;
  /** The two parts of `coldBytes`. */
  liveBytes: number;
  garbageBytes: number;
  historyBytes: number;
  cacheHitRate?: number;
  requestCount: number;
  /** The remaining fields are reported for servers, not for tables. */
  cacheCapacityBytes?: number;
  requests?: Record<'get' | 'put' | 'list' | 'delete', number>;
  uploadedBytes?: number;
  downloadedBytes?: number;
}

export interface ServerlessTable extends UploadLag, Layout {
  state: Phase;
  epoch: number;
  error: string;
  computeNode?: number;
  computeName?: string;
  storageNode: number;
  walGroup: number;
  objectPrefix: string;
  suspendAfter: string;
  retainedWalBytes: number;
  uploadError: string;
  url?: string;
  retention?: string;
  tiering?: Tiering;
}

export interface Pool extends Record<ComputeState, number> {
  target: number;
  max: number;
  error: string;
  nodes: { id: number; name: string; state: ComputeState; table?: string; tables?: string[]; revision?: string; tenants?: number; maxTenants?: number }[];
}

export interface WalGroup {
  id: number;
  state: 'healthy' | 'degraded' | 'unavailable';
  leader?: number;
  members: number[];
  retainedBytes: number;
  tables: number;
  error: string;
}

export interface WalRecovery {
  canRecover: boolean;
  reason: string;
  hint: string;
  missingAfter?: string | null;
  tables: string[];
}

export interface Server {
  id: number;
  name: string;
  state: 'alive' | 'suspect' | 'dead';
}

export interface StorageServer extends Server, UploadLag {
  objectStore: string;
  tiering?: Tiering;
  error: string;
  tables: number;
}

export interface Gateway extends Server {
  host: string;
  clientPort: number;
  connections?: number;
}

export interface ServerlessStatus {
  tables: Record<Phase, number>;
  pool: Pool;
  walGroups: WalGroup[];
  storage: StorageServer[];
  gateways: Gateway[];
  tiering?: Tiering;
}

export interface Upgrade {
  featureLevel: number;
  maxFeatureLevel: number;
  finalized: boolean;
  canFinalize: boolean;
  reason: string;
}
