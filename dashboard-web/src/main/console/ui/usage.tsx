/** Hourly usage as charts, totals and a CSV download. */
import { useMemo, useState } from 'preact/hooks';
import { usage as api } from '../api/manager';
import type { Amounts, Measure, Usage, UsageQuery } from '../api/tenants';
import { hourlySeries, MEASURES, totalsBy } from '../derive/tenants';
import { useAsked } from '../live/asked';
import { say, t, tag } from '../words/words';
import { Chart } from './chart';
import { saveFile } from './download';
import { useOrder } from './orders';
import { Answer, Button, Card, Switch, Trouble } from './parts';
import { Link, to } from './route';
import { Rows } from './rows';
import { who } from './who';

const REFRESH_MS = 15_000;
const DAY_SECONDS = 86_400;
const DAYS = ['1', '7', '31'];
const UNCHARTED = new Set<Measure>(['cost', 'storeWrites', 'storeReads', 'storeCost']);

/** Small amounts keep two significant digits. */
export function money(value: number): string {
  const digits = value > 0 && value < 0.01 ? { maximumSignificantDigits: 2 } : { minimumFractionDigits: 2, maximumFractionDigits: 2 };
  return value.toLocaleString(tag(), { style: 'currency', currency: who.value?.currency ?? 'USD', ...digits });
}

const FORMATS: Record<Measure, (value: number) => string> = {
  requestUnits: say.short, computeSeconds: say.short, storedByteHours: say.bytes, egressBytes: say.bytes, cost: money,
  storeWrites: say.short, storeReads: say.short, storeCost: money,
};

/** Without a tenant or table, it shows all tenants. */
export function UsagePanel({ tenant, table }: { tenant?: string; table?: string }) {
  const [days, setDays] = useState('1');
  const by = tenant || table ? 'table' : 'tenant';
  const query = (): UsageQuery => ({ tenant, table, by, from: new Date(Date.now() - Number(days) * DAY_SECONDS * 1000).toISOString() });
  const asked = useAsked(() => api.hourly(query()), [tenant, table, days], REFRESH_MS * Number(days));
  const [download, order] = useOrder(() => api.csv(query()), (csv) => saveFile('usage.csv', csv));
  const controls = (
    <span class="controls wrap">
      <Switch label={t('history.span')} value={days} onChange={setDays} choices={DAYS.map((value) => ({ value, text: say.duration(Number(value) * DAY_SECONDS) }))} />
      <Button icon="download" busy={order.busy} onClick={() => void download()}>{t('usage.download')}</Button>
    </span>
  );
  return (
    <>
      <Card title={t('usage.hourly')} aside={controls} class="stack usage">
        <Trouble error={order.error} />
        <Answer asked={asked} empty={({ items }) => items.length === 0 && t('usage.none')}>{(usage) => (
          <>
            <dl class="facts">{MEASURES.map((measure) => <div key={measure}><dt>{t(`measure.${measure}`)}</dt><dd>{FORMATS[measure](usage.total[measure])}</dd></div>)}</dl>
            <div class="charts">{MEASURES.map((measure) => !UNCHARTED.has(measure) && <UsageChart key={measure} usage={usage} measure={measure} />)}</div>
          </>
        )}</Answer>
      </Card>
      {!table && asked.value && asked.value.items.length > 0 && <Totals usage={asked.value} by={by} />}
    </>
  );
}

function UsageChart({ usage, measure }: { usage: Usage; measure: Measure }) {
  const series = useMemo(() => hourlySeries(usage, measure), [usage, measure]);
  const title = t(`measure.${measure}`);
  return (
    <figure>
      <figcaption>{title}</figcaption>
      <Chart label={title} series={series} lines={[{ title, colour: 'accent' }]} format={FORMATS[measure]} binary={FORMATS[measure] === say.bytes} barSeconds={3600} />
    </figure>
  );
}

function Totals({ usage, by }: { usage: Usage; by: UsageQuery['by'] }) {
  const totals = useMemo(() => totalsBy(usage, by), [usage, by]);
  return (
    <Rows label={t('usage')} items={totals} keyOf={(total) => total.name} columns={[
      { title: t(by), by: ({ name }) => name, cell: ({ name }) => (by === 'tenant' ? <Link to={to.tenant(name, 'usage')}>{name}</Link> : name || t('usage.shared')) },
      ...MEASURES.filter((measure) => measure !== 'storeWrites' && measure !== 'storeReads').map((measure) => ({
        title: t(`measure.${measure}`), right: true, wide: measure !== 'requestUnits' && measure !== 'cost',
        by: (total: Amounts) => total[measure], cell: (total: Amounts) => FORMATS[measure](total[measure]),
      })),
    ]} />
  );
}
