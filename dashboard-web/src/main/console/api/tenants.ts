/** Types for tenants, limits, usage and encryption. The OpenAPI document describes the fields. */
import type { ComputeClass, Promotion } from './elastic';

export type LimitName = 'requestUnitsPerSecond' | 'burstRequestUnits' | 'connections' | 'storedBytes' | 'tables' | 'monthlyRequestUnits' | 'spendLimitCents';

/** 0 means no limit. In a request, a missing field stays unchanged. */
export type Limits = Partial<Record<LimitName, number>>;

export type EvictionPolicy = 'noeviction' | `allkeys-${'lru' | 'lfu' | 'random'}` | `volatile-${'lru' | 'lfu' | 'random' | 'ttl'}`;

/** Whether databases 0 to 15 have the same channels, scripts, functions, settings and users. */
export type Databases = 'shared' | 'separate';

export interface NewTenant {
  name: string;
  password?: string;
  generatePassword?: boolean;
  databases?: Databases;
}

export interface SelfService {
  spendLimitCents: number;
  units: number;
  readers: number;
  writers: number;
}

export interface Tenant {
  id: number;
  etag: string;
  name: string;
  state: 'active' | 'deleting';
  password: boolean;
  /** Only in the reply to the request that generated it. */
  generatedPassword?: string;
  generatedToken?: string;
  databases?: Databases;
  limits: Limits;
  selfService?: SelfService;
  allowList: string[];
  compute?: ComputeClass;
  promotion?: Promotion;
  tables: number;
  createdAt: string;
  url?: string;
}

export type Measure = 'requestUnits' | 'computeSeconds' | 'storedByteHours' | 'egressBytes' | 'cost' | 'storeWrites' | 'storeReads' | 'storeCost';
export type Amounts = Record<Measure, number>;

export interface UsageHour extends Amounts {
  hour: string;
  tenant: string;
  table: string;
}

export interface Usage {
  from: string;
  to: string;
  items: UsageHour[];
  total: Amounts;
}

export type UsageQuery = { from: string; by: 'tenant' | 'table'; tenant?: string; table?: string };

export interface MonthUsage {
  month: string;
  total: Amounts;
  storedBytes: number;
  throttled: boolean;
  baselineRequestUnitsPerSecond: number;
  alerts: { code: string; severity: string; text: string; hint: string }[];
}

export interface Encryption {
  enabled: boolean;
  masterKey: string;
  keyrings: number;
  pending: number;
  error: string;
}

export interface Keyring {
  keys: { id: string; createdAt: string; current: boolean }[];
}
