/** The tenant that a table belongs to. */
import { tenants as api } from '../api/manager';
import type { Tenant } from '../api/tenants';
import type { Table } from '../api/types';
import { tenantOf } from '../derive/tenants';
import { useAsked } from './asked';

const REFRESH_MS = 10_000;

/** Undefined until the manager has answered; null for the default tenant. */
export function useOwner(table: Table): Tenant | null | undefined {
  const name = tenantOf(table);
  return useAsked(async () => (name ? api.one(name) : null), [name], REFRESH_MS).value;
}
