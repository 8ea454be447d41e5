/** Types for branches, backups and recovery. The OpenAPI document describes the fields. */

export interface Lineage {
  kind: 'branch' | 'recovery' | 'backup';
  source: string;
  sourceDropped?: boolean;
  at?: string;
  expiresAt?: string;
  /** The table holds the state that a restore in place has replaced. */
  replaced?: boolean;
}

export interface Timeline {
  earliest: string;
  /** A restore in place also reaches into the history of replaced states. */
  earliestRestore?: string;
  latest: string;
  /** Why the window is shorter than the retention. */
  shortenedBy?: 'age' | 'history-limit' | 'disk-space' | 'reshard' | 'earlier-retention';
  points: { at: string; writtenBytes: number }[];
  branches: { id: number; name: string; at?: string }[];
}

export interface Branch {
  id: number;
  name: string;
  parentId?: number;
  at?: string;
  dropped: boolean;
}

export interface NewBranch {
  name: string;
  at?: string;
  password?: string;
  ttl?: string;
}

/** The name and TTL of the branch that keeps the replaced state. */
export interface Kept {
  keepAs?: string;
  ttl?: string;
  /** Drops the replaced state. It excludes the other fields. */
  discard?: boolean;
}

export interface InPlaceRestore extends Kept {
  at?: string;
  from?: string;
}

export type Restore = { at?: string } & ({ name: string; serverless: boolean; password?: string } | ({ replace: string } & Kept));

export interface Backup {
  id: string;
  table: string;
  serverless: boolean;
  trigger: 'manual' | 'schedule' | 'bgsave' | 'archive';
  finishedAt: string;
  keys: number;
  bytes: number;
  copiedBytes: number;
  archivedUntil?: string;
}

export interface BackupPolicy {
  every?: string;
  keep: number;
  archive: boolean;
}

export interface BackupStatus extends BackupPolicy {
  nextBackupAt?: string;
  archivedUntil?: string;
  error?: string;
}

export interface StoredTable {
  name: string;
  prefix: string;
  keys?: number;
  bytes?: number;
  reaches?: string;
  status: 'recoverable' | 'recovered' | 'superseded' | 'name-taken' | 'damaged';
  table?: string;
  error?: string;
}

export interface Recovery {
  objectStore: string;
  tables: StoredTable[];
}
