/** The key space of a range table: each range is as wide as its data and as dark as its load. Boundaries are users' keys, so only text. */
import { useState } from 'preact/hooks';
import { tables as api } from '../api/manager';
import type { KeyRange } from '../api/ranges';
import { useAsked } from '../live/asked';
import { useOrder } from '../ui/orders';
import { Answer, Button, Card, For, Text, Trouble } from '../ui/parts';
import { Link, to } from '../ui/route';
import { Rows } from '../ui/rows';
import { say, t } from '../words/words';

const POLL_MS = 3000;
/** Keeps a few requests from looking hot. */
const MIN_FULL_HEAT = 100;
/** Of the largest range, so that empty ones stay visible. */
const MIN_WIDTH = 0.1;

export function TableRanges({ table }: { table: string }) {
  const asked = useAsked(() => api.ranges(table), [table], POLL_MS);
  return (
    <Card title={t('ranges')} class="key-ranges">
      <Answer asked={asked}>{(ranges) => (
        <>
          <HeatStrip ranges={ranges} />
          <p class="hint">{t('ranges.legend')}</p>
          <Rows<KeyRange> label={t('ranges')} atOnce={10} items={ranges} keyOf={(range) => String(range.slot)} columns={[
            { title: t('ranges.range'), width: 'minmax(0, 3fr)', cell: (range) => <code>{bounds(range)}</code> },
            { title: t('slots'), wide: true, cell: (range) => range.slot },
            { title: t('node'), cell: (range) => <Link to={to.node(range.leader)}>{t('node.name', { id: range.leader })}</Link> },
            { title: t('keyCount'), right: true, wide: true, by: (range) => range.keys ?? 0, cell: (range) => say.short(range.keys) },
            { title: t('size'), right: true, wide: true, by: (range) => range.bytes ?? 0, cell: (range) => say.bytes(range.bytes) },
            { title: t('operations'), right: true, by: (range) => range.operationsPerSecond ?? 0, cell: (range) => say.short(range.operationsPerSecond) },
          ]} />
          <For role="operator"><BoundaryForm table={table} ranges={ranges} /></For>
        </>
      )}</Answer>
    </Card>
  );
}

function bounds(range: KeyRange): string {
  return range.start === undefined ? t('slot.name', { slot: range.slot }) : `${range.start || '−∞'} … ${range.end || '∞'}`;
}

function HeatStrip({ ranges }: { ranges: KeyRange[] }) {
  const largest = Math.max(1, ...ranges.map((range) => range.bytes ?? 0));
  const hottest = Math.max(MIN_FULL_HEAT, ...ranges.map((range) => range.operationsPerSecond ?? 0));
  return (
    <div class="heat-strip" aria-hidden="true">
      {ranges.map((range) => (
        <div key={range.slot} title={`${bounds(range)}\n${t('operations')}: ${say.short(range.operationsPerSecond)}`}
          style={{ flexGrow: Math.max(1, (range.bytes ?? 0) / largest / MIN_WIDTH), '--heat': `${100 * (range.operationsPerSecond ?? 0) / hottest}%` }} />
      ))}
    </div>
  );
}

function BoundaryForm({ table, ranges }: { table: string; ranges: KeyRange[] }) {
  const [key, setKey] = useState('');
  const exists = key !== '' && ranges.some((range) => range.start === key);
  const [change, state] = useOrder(() => (exists ? api.mergeRanges(table, key) : api.splitRange(table, key)), () => setKey(''));
  return (
    <form class="form" onSubmit={(event) => { event.preventDefault(); void change(); }}>
      <Text label={t('ranges.boundary')} value={key} onInput={setKey} hint={t('ranges.boundaryHint')} />
      <Trouble error={state.error} />
      <footer><Button kind="main" type="submit" busy={state.busy} disabled={key === ''}>{exists ? t('kind.merge-ranges') : t('kind.split-range')}</Button></footer>
    </form>
  );
}
