/** A serverless table's capacity against its load, its compute nodes, its scaling limits and its read consistency. */
import { useState } from 'preact/hooks';
import type { Bounds, Dimension, ReadConsistency, Scaling } from '../api/elastic';
import { serverless as api, tenants } from '../api/manager';
import type { ServerlessTable } from '../api/serverless';
import type { Table } from '../api/types';
import { DIMENSIONS, editedBounds, parseRange, rangeText } from '../derive/elastic';
import { useAsked } from '../live/asked';
import { useStore } from '../live/store';
import { ComputeClassCard } from '../ui/compute-class';
import { ComputeNodes } from '../ui/compute-nodes';
import { Histories } from '../ui/history';
import { note, useOrder } from '../ui/orders';
import { Answer, Button, Card, may, Switch, Text, Trouble } from '../ui/parts';
import { ClusterWide } from '../ui/scope';
import { mayResize } from '../ui/self-service';
import { who } from '../ui/who';
import { say, t } from '../words/words';

const REFRESH_MS = 2000;
const LEVELS: ReadConsistency[] = ['strong', 'session', 'eventual'];

export function TableScaling({ table, serverless }: { table: Table; serverless: ServerlessTable }) {
  const asked = useAsked(() => api.scaling(table.name), [table.name], REFRESH_MS);
  const session = useStore(who);
  const tenant = session?.tenant;
  const allowed = useAsked(async () => tenant === undefined || mayResize((await tenants.one(tenant)).selfService), [tenant]).value;
  const editable = session && allowed && may(session.role, 'operator');
  return (
    <>
      {asked.value && serverless.state === 'active' && <DesiredSize scaling={asked.value} />}
      <Histories about={{ table: table.name }} kinds={['capacity', 'compute']} initialSpan="15m" />
      <ClusterWide><ComputeNodes table={table.name} serverless={serverless} /></ClusterWide>
      <div class="columns even">
        <Card title={t('scaling.limits')} class="stack">
          <Answer asked={asked}>{(bounds) => (editable
            ? <BoundsForm key={JSON.stringify([bounds.min, bounds.max])} table={table.name} bounds={bounds} onSaved={asked.again} />
            : <BoundsList bounds={bounds} />)}</Answer>
        </Card>
        <Consistency table={table.name} level={serverless.readConsistency ?? 'strong'} />
      </div>
      {serverless.computeClass && <ComputeClassCard value={serverless.computeClass} promotion={serverless.promotion}
        save={table.name.includes('/') ? undefined : (compute) => api.setCompute(table.name, compute)} />}
    </>
  );
}

function DesiredSize({ scaling: { desired, load, reason } }: { scaling: Scaling }) {
  return (
    <dl class="facts">
      <div><dt>{t('dimension.units')}</dt><dd>{desired.units === 0 ? t('limits.none') : say.decimal(desired.units)}</dd></div>
      <div><dt>{t('dimension.readers')}</dt><dd>{desired.readers}</dd></div>
      <div><dt>{t('dimension.writers')}</dt><dd>{desired.writers}</dd></div>
      {load && <div><dt>{t('scaling.demand')}</dt><dd>{say.decimal(load.demandUnits)}</dd></div>}
      {reason && <div><dt>{t('scaling.reason')}</dt><dd>{reason}</dd></div>}
    </dl>
  );
}

function BoundsList({ bounds }: { bounds: Bounds }) {
  return (
    <dl class="facts plain">
      {DIMENSIONS.map((dimension) => <div key={dimension}><dt>{t(`dimension.${dimension}`)}</dt><dd>{rangeText(dimension, bounds) || t('limits.none')}</dd></div>)}
    </dl>
  );
}

function BoundsForm({ table, bounds, onSaved }: { table: string; bounds: Bounds; onSaved: () => void }) {
  const [typed, setTyped] = useState<Partial<Record<Dimension, string>>>({});
  const edited = editedBounds(bounds, typed);
  const [save, state] = useOrder((wanted: Bounds) => api.setScaling(table, wanted), () => {
    note(t('limits.saved'));
    onSaved();
  });
  return (
    <form onSubmit={(event) => { event.preventDefault(); if (edited) void save(edited); }}>
      <div class="field-row compact">
        {DIMENSIONS.map((dimension) => {
          const text = typed[dimension] ?? rangeText(dimension, bounds);
          const hint = t(`dimension.${dimension}.hint`);
          return (
            <Text key={dimension} label={t(`dimension.${dimension}`)} value={text} maxLength={16} hint={hint} error={parseRange(dimension, text) ? undefined : hint}
              placeholder={dimension === 'units' ? t('limits.none') : undefined} onInput={(value) => setTyped((before) => ({ ...before, [dimension]: value }))} />
          );
        })}
      </div>
      <Trouble error={state.error} />
      <footer><Button kind="main" type="submit" busy={state.busy} disabled={!edited || Object.keys(typed).length === 0}>{t('limits.apply')}</Button></footer>
    </form>
  );
}

function Consistency({ table, level }: { table: string; level: ReadConsistency }) {
  const session = useStore(who);
  const [chosen, setChosen] = useState<ReadConsistency>();
  const shown = chosen ?? level;
  const [save, state] = useOrder(() => api.setReadConsistency(table, shown), () => {
    note(t('consistency.saved'));
    setChosen(undefined);
  });
  const text = <p class="hint">{t(`consistency.${shown}.text`)}</p>;
  return (
    <Card title={t('consistency')} class="stack">
      {session && may(session.role, 'operator') ? (
        <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
          <div class="field">
            <Switch label={t('consistency')} value={shown} onChange={setChosen} choices={LEVELS.map((value) => ({ value, text: t(`consistency.${value}`) }))} />
            {text}
          </div>
          <Trouble error={state.error} />
          <footer><Button kind="main" type="submit" busy={state.busy} disabled={shown === level}>{t('save')}</Button></footer>
        </form>
      ) : <><b>{t(`consistency.${level}`)}</b>{text}</>}
    </Card>
  );
}
