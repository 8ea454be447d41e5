/** All tables; of very many the first ones, and others by the beginning of their name. */
import { useState } from 'preact/hooks';
import { tables as api } from '../api/manager';
import type { Table } from '../api/types';
import { tenantOf } from '../derive/tenants';
import { useAsked } from '../live/asked';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { Badge, Button, Dot, For, Page, Quiet } from '../ui/parts';
import { go, Link, to } from '../ui/route';
import { Rows, type Column } from '../ui/rows';
import { useDataFirst } from '../ui/scope';
import { PhaseBadge } from '../ui/serverless';
import { say, t } from '../words/words';

export function TablesPage() {
  const { tables, cluster } = useStore(picture);
  const [prefix, setPrefix] = useState('');
  const all = cluster?.tables ?? 0;
  const partial = cluster ? all > tables.length : tables.length >= 1000;
  const asked = useAsked(async () => (partial && prefix ? (await api.page({ prefix, limit: 1000 })).tables : []), [prefix, partial]);
  const shown = partial && prefix ? asked.value ?? [] : tables.filter((table) => table.name.startsWith(prefix));
  return (
    <Page title={t('tables')} beside={
      <input class="search" type="search" placeholder={t('tables.search')} aria-label={t('tables.search')} value={prefix} spellcheck={false}
        onInput={(event) => setPrefix(event.currentTarget.value)} />
    } actions={<For role="operator"><Button kind="main" icon="plus" onClick={() => go('/tables/new')}>{t('table.new')}</Button></For>}>
      {cluster && partial && !prefix && <p class="hint">{t('tables.first', { shown: tables.length, count: all })}</p>}
      {shown.length === 0 ? <Quiet>{prefix ? t('tables.noneSo', { prefix }) : t('tables.none')}</Quiet> : <TableRows tables={shown} />}
    </Page>
  );
}

export function TableRows({ tables }: { tables: Table[] }) {
  const dataFirst = useDataFirst();
  const layout: Column<Table>[] = [
    { title: t('type'), width: '6rem', wide: true, by: (table) => (table.serverless ? 1 : 0), cell: (table) => (table.serverless ? t('serverless') : t('table.classic')) },
    { title: t('slots'), width: '5rem', right: true, by: (table) => table.slots, cell: (table) => say.whole(table.slots) },
    { title: t('replicas'), width: '6rem', right: true, wide: true, by: (table) => table.replicas, cell: (table) => (table.serverless ? '–' : table.replicas) },
    { title: t('acks'), width: '7rem', wide: true, cell: (table) => (table.serverless ? t('table.durable') : acksText(table.acks)) },
  ];
  return (
    <Rows label={t('tables')} items={tables} keyOf={(table) => table.id} open={(table) => to.table(table.name)} columns={[
      { title: t('name'), width: 'minmax(0, 2fr)', by: (table) => table.name, cell: (table) => <><Link to={to.table(table.name)}>{table.name}</Link> <TableBadge table={table} /> {table.lineage?.replaced && <Badge>{t('inPlace.state')}</Badge>}</> },
      ...(dataFirst ? [{ title: t('database'), width: '6rem', right: true, wide: true, by: (table: Table) => table.database ?? 0, cell: (table: Table) => table.database ?? '–' }] : layout),
      { title: t('operations'), width: '8rem', right: true, by: (table) => table.operationsPerSecond ?? 0, cell: (table) => say.short(table.operationsPerSecond) },
      { title: t('keyCount'), width: '6rem', right: true, wide: true, by: (table) => table.keys ?? 0, cell: (table) => say.short(table.keys) },
      { title: t('size'), width: '6rem', right: true, wide: true, by: (table) => table.storedBytes ?? table.bytes ?? 0, cell: (table) => say.bytes(table.storedBytes ?? table.bytes) },
    ]} />
  );
}

export function acksText(acks: string): string {
  return acks === 'majority' ? t('acks.majority') : acks === '0' ? t('acks.none') : t('acks.some', { count: Number(acks) });
}

export function TableBadge({ table }: { table: Table }) {
  if (table.state !== 'ready') return <Badge tone="warning">{t(`table.${table.state}`)}</Badge>;
  if (table.blocked) return <Badge tone="warning">{t('table.blocked')}</Badge>;
  const open = table.password || tenantOf(table) ? null : <span class="open-mark" title={t('table.openHint')}><Dot tone="warning" />{t('table.open')}</span>;
  return <>{table.serverless && <PhaseBadge serverless={table.serverless} />}{open}</>;
}
