/** Where a table's data came from. A branch can be reset to its parent, and a replaced state can be put back. */
import { useState } from 'preact/hooks';
import type { Lineage } from '../api/restore';
import type { Table } from '../api/types';
import { replacedIn } from '../derive/restore';
import { useSiblings } from '../live/siblings';
import { say, t } from '../words/words';
import { ResetDialog, UndoDialog } from './in-place';
import { Button, For } from './parts';
import { Link, to } from './route';

const REFRESH_MS = 10_000;

export function LineageNote({ table, lineage }: { table: Table; lineage: Lineage }) {
  const [resetting, setResetting] = useState(false);
  if (lineage.replaced) return <ReplacedState state={table} lineage={lineage} />;
  const { kind, source, sourceDropped } = lineage;
  return (
    <div class="lineage">
      <p class="hint">
        {t(`lineage.${kind}`)} {kind === 'branch' && !sourceDropped ? <Link to={to.table(source, 'branches')}>{source}</Link> : <b>{source}</b>}{timesOf(lineage)}
      </p>
      {kind === 'branch' && table.state === 'ready' && <For role="operator"><Button onClick={() => setResetting(true)}>{t('inPlace.reset')}</Button></For>}
      {resetting && <ResetDialog branch={table.name} onClose={() => setResetting(false)} />}
    </div>
  );
}

function ReplacedState({ state, lineage }: { state: Table; lineage: Lineage }) {
  const [undoing, setUndoing] = useState(false);
  const table = replacedIn(state, useSiblings(state.name, REFRESH_MS).value ?? []);
  return (
    <div class="lineage">
      <p class="hint">{t('lineage.replaced')} {table ? <Link to={to.table(table, 'restore')}>{table}</Link> : <b>{lineage.source}</b>}{timesOf(lineage)}</p>
      {table && <For role="operator"><Button onClick={() => setUndoing(true)}>{t('inPlace.undo')}</Button></For>}
      {table && undoing && <UndoDialog table={table} state={state} onClose={() => setUndoing(false)} />}
    </div>
  );
}

function timesOf({ at, expiresAt }: Lineage): string {
  return (at ? ` · ${t('restore.asOf', { time: say.clock(at) })}` : '') + (expiresAt ? ` · ${t('ttl.expires', { time: say.clock(expiresAt) })}` : '');
}
