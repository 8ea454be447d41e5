/** Every route that the console uses, and the only place that knows their paths. */
import type { AccessToken, Commands, Endpoint, Result, TestBranch } from './data';
import type { Bounds, ComputeClass, RaftGroup, ReadConsistency, Regions, Rollout, RolloutScope, Scaling, Standby } from './elastic';
import type { KeyRange } from './ranges';
import { path, request, type Query } from './request';
import type { Reshard, ReshardPlan } from './reshard';
import type { Backup, BackupPolicy, BackupStatus, Branch, InPlaceRestore, Kept, NewBranch, Recovery, Restore, Timeline } from './restore';
import type { ServerlessStatus, Upgrade, WalRecovery } from './serverless';
import type { Databases, Encryption, EvictionPolicy, Keyring, Limits, MonthUsage, NewTenant, SelfService, Tenant, Usage, UsageQuery } from './tenants';
import type {
  Account, Activation, Alert, AuditEntry, BigKey, Cluster, Failover, History, HotKey, Job, JobStatus, MoveOrder, NewTable, Node, Occurrence, Placement, Plan, Role, Seen, Session,
  SlotRange, SlowCommand, Table, Token, User,
} from './types';
import type { Webhook, WebhookFormat } from './webhooks';

const get = <T>(route: string, query?: Query) => request<T>('GET', route, { query });
const post = <T>(route: string, body?: unknown, query?: Query, seen?: Seen) => request<T>('POST', route, { body, query, seen });
const put = <T>(route: string, body: unknown, seen?: Seen) => request<T>('PUT', route, { body, seen });
const remove = <T>(route: string, seen?: Seen, query?: Query) => request<T>('DELETE', route, { seen, query });
const DRY_RUN = { 'dry-run': true };
const WAIT = { wait: 20 };

export type Credentials = { account: string; password: string } | { token: string };

export const session = {
  current: () => get<Session>('/session'),
  begin: (credentials: Credentials) => post<Session>('/session', credentials),
  end: () => remove('/session'),
  providers: () => get<{ oidc: boolean }>('/session/providers'),
  changePassword: (password: string, newPassword: string) => put('/session/password', { password, newPassword }),
};

export const cluster = {
  summary: () => get<Cluster>('/cluster'),
  alerts: () => get<{ alerts: Alert[] }>('/alerts').then((answer) => answer.alerts),
  occurrences: (before?: number) => get<{ occurrences: Occurrence[]; next?: number }>('/occurrences', { limit: 100, before }),
  failover: () => get<Failover>('/failover'),
  releaseFailover: () => post('/failover/release'),
  history: (query: Query) => get<History>('/history', query),
  raftGroups: () => get<{ groups: RaftGroup[] }>('/raft/groups').then((answer) => answer.groups),
  rebalancePlan: () => post<Plan>('/rebalance', {}, DRY_RUN),
  rebalance: () => post<Job>('/rebalance', {}),
};

export const nodes = {
  all: () => get<{ nodes: Node[] }>('/nodes').then((answer) => answer.nodes),
  slowLog: (node: number) => get<{ entries: SlowCommand[] }>(`/nodes${path(node)}/slow-log`, { limit: 100 }).then((answer) => answer.entries),
  hotKeys: (node: number) => get<{ keys: HotKey[] }>(`/nodes${path(node)}/hot-keys`).then((answer) => answer.keys),
  drainPlan: (node: number) => post<Plan>(`/nodes${path(node)}/drain`, undefined, DRY_RUN),
  drain: (node: number) => post<Job>(`/nodes${path(node)}/drain`),
  undrain: (node: number) => post<Node>(`/nodes${path(node)}/undrain`),
  remove: (node: number) => remove<Job>(`/nodes${path(node)}`),
};

export const tables = {
  page: (query: { after?: string; prefix?: string; limit?: number }) => get<{ tables: Table[]; next?: string }>('/tables', query),
  one: (table: string) => get<Table>(`/tables${path(table)}`),
  slots: (table: string) => get<{ ranges: SlotRange[]; slots: number }>(`/tables${path(table)}/slots`),
  placement: (table: NewTable) => post<Placement>('/tables', table, DRY_RUN),
  create: (table: NewTable) => post<Job>('/tables', table),
  acceptLoss: (table: string) => post(`/tables${path(table)}/accept-loss`),
  drop: (table: string, seen?: Seen) => remove<Job>(`/tables${path(table)}`, seen),
  rename: (table: string, name: string, seen?: Seen) => post<Job>(`/tables${path(table)}/rename`, { name }, undefined, seen),
  setPassword: (table: string, password: string, seen?: Seen) => put<Job>(`/tables${path(table)}/password`, { password }, seen),
  removePassword: (table: string, seen?: Seen) => remove<Job>(`/tables${path(table)}/password`, seen),
  block: (table: string, seen?: Seen) => post<Job>(`/tables${path(table)}/block`, undefined, undefined, seen),
  unblock: (table: string, seen?: Seen) => post<Job>(`/tables${path(table)}/unblock`, undefined, undefined, seen),
  setCrossSlot: (table: string, crossSlot: Table['crossSlot'], seen?: Seen) => put<Job>(`/tables${path(table)}/cross-slot`, { crossSlot }, seen),
  setReplication: (table: string, replicas: number, acks: string, seen?: Seen) =>
    put<Job>(`/tables${path(table)}/replication`, { replicas, acks }, seen),
  setLimits: (table: string, limits: Limits) => put<Table>(`/tables${path(table)}/limits`, limits),
  setEviction: (table: string, eviction: EvictionPolicy, seen?: Seen) => put<Table>(`/tables${path(table)}/eviction`, { eviction }, seen),
  ranges: (table: string) => get<{ ranges: KeyRange[] }>(`/tables${path(table)}/ranges`).then((answer) => answer.ranges),
  splitRange: (table: string, at: string) => post<Job>(`/tables${path(table)}/ranges/split`, { at }),
  mergeRanges: (table: string, at: string) => post<Job>(`/tables${path(table)}/ranges/merge`, { at }),
  doubleSlots: (table: string, seen?: Seen) => post<Job>(`/tables${path(table)}/double`, undefined, undefined, seen),
  users: (table: string) => get<{ users: User[] }>(`/tables${path(table)}/users`).then((answer) => answer.users),
  putUser: (table: string, user: string, rights: { rules: string[]; enabled: boolean; password?: string }, seen?: Seen) =>
    put<User>(`/tables${path(table)}/users${path(user)}`, rights, seen),
  deleteUser: (table: string, user: string, seen?: Seen) => remove(`/tables${path(table)}/users${path(user)}`, seen),
  hotKeys: (table: string) => get<{ keys: HotKey[] }>(`/tables${path(table)}/hot-keys`).then((answer) => answer.keys),
  bigKeys: (table: string) => get<{ keys: BigKey[]; silentNodes?: number[]; complete?: boolean }>(`/tables${path(table)}/big-keys`),
  slowLog: (table: string) => get<{ entries: Omit<SlowCommand, 'id'>[] }>(`/tables${path(table)}/slow-log`).then((answer) => answer.entries),
};

export const serverless = {
  status: () => get<ServerlessStatus>('/serverless'),
  walRecovery: (group: number) => get<WalRecovery>(`/wal-groups${path(group)}/recovery`),
  recoverWal: (group: number) => post<WalRecovery>(`/wal-groups${path(group)}/recovery`),
  acceptObjectStore: () => post<{ changed: boolean }>('/object-store/accept'),
  suspend: (table: string) => post<Activation>(`/tables${path(table)}/suspend`, undefined, WAIT),
  wake: (table: string) => post<Activation>(`/tables${path(table)}/wake`, undefined, WAIT),
  setSuspendAfter: (table: string, suspendAfter: string, seen?: Seen) => put<Table>(`/tables${path(table)}/suspend-after`, { suspendAfter }, seen),
  scaling: (table: string) => get<Scaling>(`/tables${path(table)}/scaling`),
  setScaling: (table: string, bounds: Bounds) => put<Scaling>(`/tables${path(table)}/scaling`, bounds),
  setCompute: (table: string, compute: ComputeClass) => put<Table>(`/tables${path(table)}/compute`, { compute }),
  setReadConsistency: (table: string, readConsistency: ReadConsistency) => put<Table>(`/tables${path(table)}/read-consistency`, { readConsistency }),
  relocate: (table: string, move: { from?: number; to?: number }) => post<Activation>(`/tables${path(table)}/relocate`, move, WAIT),
};

export const revisions = {
  status: () => get<Rollout>('/revisions'),
  add: (name: string, image: string) => post<Rollout>('/revisions', { name, image }),
  remove: (revision: string) => remove<Rollout>(`/revisions${path(revision)}`),
  rollOut: (revision: string, scope: RolloutScope) => post<Rollout>(`/revisions${path(revision)}/rollout`, scope),
  rollBack: (revision: string) => post<Rollout>(`/revisions${path(revision)}/rollback`),
};

export const standby = {
  status: () => get<Standby>('/standby'),
  enable: () => post<Standby>('/standby/enable'),
  fence: () => post<Standby>('/standby/fence'),
  disable: () => post<Standby>('/standby/disable'),
  follow: (source: string) => post<Standby>('/standby/follow', { source }),
  promote: (acceptLoss: boolean) => post<Standby>('/standby/promote', { acceptLoss }),
};

export const webhooks = {
  list: () => get<{ webhooks: Webhook[] }>('/webhooks').then((answer) => answer.webhooks),
  put: (name: string, webhook: { url: string; format: WebhookFormat; tenant: string }) => put<Webhook>(`/webhooks${path(name)}`, webhook),
  test: (name: string) => post<Webhook>(`/webhooks${path(name)}/test`),
  remove: (name: string) => remove(`/webhooks${path(name)}`),
};

export const regions = {
  status: () => get<Regions>('/regions'),
  name: (local: string) => put<Regions>('/regions', { local }),
  put: (region: string, remote: { gateways: string[]; tls: boolean }) => put<Regions>(`/regions${path(region)}`, remote),
  remove: (region: string) => remove<Regions>(`/regions${path(region)}`),
  setHome: (pattern: string, region: string) => put<Regions>(`/region-homes${path(pattern)}`, { region }),
  removeHome: (pattern: string) => remove<Regions>(`/region-homes${path(pattern)}`),
};

export const branches = {
  timeline: (table: string) => get<Timeline>(`/tables${path(table)}/timeline`),
  family: (table: string) => get<{ tables: Branch[] }>(`/tables${path(table)}/branches`).then((answer) => answer.tables),
  create: (table: string, branch: NewBranch) => post<Job>(`/tables${path(table)}/branches`, branch),
  createForTest: (table: string) => post<TestBranch>(`/tables${path(table)}/test-branches`, {}),
  restore: (table: string, restore: InPlaceRestore) => post<Job>(`/tables${path(table)}/restore`, restore),
  reset: (table: string, kept: Kept) => post<Job>(`/tables${path(table)}/reset`, kept),
  setTtl: (table: string, ttl: string, seen?: Seen) => put<Table>(`/tables${path(table)}/ttl`, { ttl }, seen),
  setRetention: (table: string, retention: string, seen?: Seen) => put<Table>(`/tables${path(table)}/retention`, { retention }, seen),
};

export const reshards = {
  plan: (table: string, reshard: Reshard) => post<ReshardPlan>(`/tables${path(table)}/reshard`, reshard, DRY_RUN),
  start: (table: string, reshard: Reshard) => post<Job>(`/tables${path(table)}/reshard`, reshard),
};

export const backups = {
  all: (table?: string) => get<{ backups: Backup[]; problems: string[] }>('/backups', { table }),
  create: (table: string) => post<Job>(`/tables${path(table)}/backups`),
  verify: (backup: string) => post<Job>(`/backups${path(backup)}/verify`),
  restore: (backup: string, target: Restore) => post<Job>(`/backups${path(backup)}/restore`, target),
  remove: (backup: string) => remove<Job>(`/backups${path(backup)}`),
  policy: (table: string) => get<BackupStatus>(`/tables${path(table)}/backup-policy`),
  setPolicy: (table: string, policy: BackupPolicy) => put<BackupStatus>(`/tables${path(table)}/backup-policy`, policy),
};

export const recovery = {
  find: () => get<Recovery>('/recovery'),
  start: (choice: { tables?: string[]; as?: string }) => post<Recovery>('/recovery', choice),
};

export const data = {
  query: (table: string, commands: Commands) => post<{ results: Result[] }>(`/tables${path(table)}/query`, commands),
  run: (table: string, commands: Commands) => post<{ results: Result[] }>(`/tables${path(table)}/commands`, commands),
  connection: (table: string) => get<Endpoint>(`/tables${path(table)}/connection`),
  createToken: (table: string, name: string, readOnly: boolean) => post<AccessToken>(`/tables${path(table)}/access-tokens`, { name, readOnly }),
};

export const tenants = {
  page: (query: { after?: string; prefix?: string; limit?: number }) => get<{ tenants: Tenant[]; next?: string }>('/tenants', query),
  one: (tenant: string) => get<Tenant>(`/tenants${path(tenant)}`),
  create: (tenant: NewTenant) => post<Tenant>('/tenants', tenant),
  change: (tenant: string, changes: { limits?: Limits; allowList?: string[]; compute?: ComputeClass; databases?: Databases; selfService?: Partial<SelfService> }, seen?: Seen) =>
    put<Tenant>(`/tenants${path(tenant)}`, changes, seen),
  setPassword: (tenant: string, password: string) => put<Tenant>(`/tenants${path(tenant)}/password`, { password }),
  generatePassword: (tenant: string) => put<Tenant>(`/tenants${path(tenant)}/password`, { generatePassword: true }),
  removePassword: (tenant: string) => remove<Tenant>(`/tenants${path(tenant)}/password`),
  remove: (tenant: string) => remove(`/tenants${path(tenant)}`, undefined, { force: true, wait: 3 }),
};

export const usage = {
  hourly: (query: UsageQuery) => get<Usage>('/usage', query),
  csv: (query: UsageQuery) => get<Blob>('/usage.csv', query),
  month: (tenant: string) => get<MonthUsage>('/usage/month', { tenant }),
};

export const encryption = {
  status: () => get<Encryption>('/encryption'),
  rotate: () => post<Encryption>('/encryption/rotate'),
  keys: (tenant: string) => get<Keyring>(`/tenants${path(tenant)}/keys`),
  addKey: (tenant: string) => post<Keyring>(`/tenants${path(tenant)}/keys`),
};

export const upgrade = {
  status: () => get<Upgrade>('/upgrade'),
  finalize: () => post<Upgrade>('/upgrade/finalize'),
};

export const moves = {
  plan: (order: MoveOrder) => post<Plan>('/moves', order, DRY_RUN),
  start: (order: MoveOrder) => post<Job>('/moves', order),
};

export const jobs = {
  page: (query: { before?: number; status?: JobStatus; table?: string; limit?: number }) => get<{ jobs: Job[]; next?: number }>('/jobs', query),
  one: (job: number) => get<Job>(`/jobs${path(job)}`),
  prefer: (job: number, priority: Job['priority']) => post<Job>(`/jobs${path(job)}/priority`, { priority }),
  control: (job: number, order: 'pause' | 'resume' | 'cancel') => post<Job>(`/jobs${path(job)}/${order}`),
};

export const access = {
  accounts: () => get<{ accounts: Account[] }>('/accounts').then((answer) => answer.accounts),
  putAccount: (name: string, role: Role, password?: string, seen?: Seen) => put<Account>(`/accounts${path(name)}`, { role, password }, seen),
  deleteAccount: (name: string, seen?: Seen) => remove(`/accounts${path(name)}`, seen),
  tokens: () => get<{ tokens: Token[] }>('/tokens').then((answer) => answer.tokens),
  makeToken: (name: string, role: Role, days?: number) => post<Token>('/tokens', { name, role, days }),
  revokeToken: (id: number) => remove(`/tokens${path(id)}`),
  audit: (query: { before?: number; account?: string; subject?: string }) =>
    get<{ entries: AuditEntry[]; next?: number }>('/audit', { limit: 100, ...query }),
};
