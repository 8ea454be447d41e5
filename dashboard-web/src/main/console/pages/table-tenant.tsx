/** A table as its tenant sees it: without nodes, slots or storage servers. */
import { tenants as api } from '../api/manager';
import type { Table } from '../api/types';
import { useAsked } from '../live/asked';
import { CrossSlotShare } from '../ui/cross-slot';
import { ErrorNotice } from '../ui/serverless';
import { say, t } from '../words/words';
import { Compute, Connection } from './table-serverless';

export function OwnTableOverview({ table, tenant }: { table: Table; tenant: string }) {
  const url = useAsked(() => api.one(tenant), [tenant]).value?.url;
  return (
    <>
      <ErrorNotice subject={t('serverless.wakeError')} error={table.serverless?.error ?? ''} />
      <dl class="facts">
        <div><dt>{t('type')}</dt><dd>{table.serverless ? t('serverless') : t('table.classic')}</dd></div>
        <div><dt>{t('database')}</dt><dd>{table.database}</dd></div>
        <div><dt>{t('operations')}</dt><dd>{say.short(table.operationsPerSecond)}</dd></div>
        <CrossSlotShare table={table} />
        <div><dt>{t('keyCount')}</dt><dd>{say.short(table.keys)}</dd></div>
        <div><dt>{t('size')}</dt><dd>{say.bytes(table.storedBytes ?? table.bytes)}</dd></div>
      </dl>
      {table.password && table.serverless?.url
        ? <Connection url={table.serverless.url} hint={t('connection.hint')} />
        : url && <Connection url={`${url}/${table.database}`} hint={t('tenant.tableConnectionHint')} />}
      {table.serverless && <Compute table={table} serverless={table.serverless} />}
    </>
  );
}
