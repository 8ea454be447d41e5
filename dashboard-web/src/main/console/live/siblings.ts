/** The tables that a restore in place can read or replace: the serverless ones of one tenant. */
import { tables as api } from '../api/manager';
import type { Table } from '../api/types';
import { siblingsOf } from '../derive/restore';
import { nameBeside } from '../derive/tenants';
import { useAsked, type Asked } from './asked';

const LIMIT = 1000;

/** Includes the named table. */
export function useSiblings(name: string, everyMs = 0): Asked<Table[]> {
  return useAsked(async () => {
    const first = await api.page({ prefix: nameBeside(name, ''), limit: LIMIT });
    // Of a longer list, the table and the replaced states that are named after it matter most.
    const namesakes = first.next ? (await api.page({ prefix: name.replace(/-before-\d{8}-.*/, ''), limit: LIMIT })).tables : [];
    return siblingsOf(name, [...first.tables, ...namesakes]);
  }, [name], everyMs);
}
