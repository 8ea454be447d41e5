/** This cluster's role in a pair of regions, the standby's lag, and the switch between them. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Standby } from '../api/elastic';
import { standby as api } from '../api/manager';
import { useAsked } from '../live/asked';
import { say, t } from '../words/words';
import { Confirm } from './dialog';
import { FormDialog } from './form-dialog';
import { note } from './orders';
import { Answer, Badge, Button, Card, For, Text } from './parts';
import { Rows } from './rows';
import { ErrorNotice } from './serverless';

const REFRESH_MS = 2000;

type Action = 'enable' | 'follow' | 'fence' | 'promote' | 'disable';

const ACTIONS: Record<Standby['role'], Action[]> = {
  none: ['enable', 'follow'], primary: ['fence', 'disable'], fenced: ['enable'], standby: ['promote'], promoted: ['enable', 'disable'],
};

export function StandbyCard(): JSX.Element {
  const asked = useAsked(api.status, [], REFRESH_MS);
  const [action, setAction] = useState<Action>();
  return (
    <Card title={t('standby.title')} class="stack">
      <Answer asked={asked}>{(status) => (
        <>
          {status.role === 'none' ? <p class="prose">{t('standby.about')}</p> : <Facts status={status} />}
          <ErrorNotice subject={t('standby.title')} error={status.error} />
          <Tables label={t('standby.unreadable')} items={status.unreadable} />
          <Tables label={t('standby.behind')} items={status.behind} />
          <For role="admin">
            <footer>{ACTIONS[status.role].map((each) => <Button key={each} onClick={() => { setAction(each); }}>{t(`standby.${each}`)}</Button>)}</footer>
          </For>
          {action && <ActionDialog action={action} status={status} onClose={() => { setAction(undefined); asked.again(); }} />}
        </>
      )}</Answer>
    </Card>
  );
}

function Tables({ label, items }: { label: string; items: Standby['behind'] }): JSX.Element | null {
  return items.length === 0 ? null : (
    <Rows label={label} items={items} keyOf={({ table }) => table} atOnce={8} columns={[
      { title: label, cell: ({ table }) => table },
      { title: t('state'), width: 'minmax(0, 2fr)', cell: ({ reason }) => reason },
    ]} />
  );
}

function Facts({ status }: { status: Standby }): JSX.Element {
  const lag = status.lagMs === undefined ? '–' : say.duration(status.lagMs / 1000);
  return (
    <dl class="facts">
      <div><dt>{t('state')}</dt><dd><Badge tone={status.role === 'fenced' ? 'warning' : 'good'}>{t(`standby.role.${status.role}`)}</Badge></dd></div>
      <div><dt>{status.source ? t('standby.source') : t('standby.clusterId')}</dt><dd><code>{status.source || status.clusterId}</code></dd></div>
      {status.role !== 'promoted' && <div><dt>{t('standby.lag')}</dt><dd>{status.lossless ? t('standby.lossless') : lag}</dd></div>}
      {status.role === 'standby' && <div><dt>{t('standby.behind')}</dt><dd>{say.whole(status.tablesBehind)} / {say.whole(status.tables)}</dd></div>}
      {status.tablesUnreadable > 0 && <div><dt>{t('standby.unreadable')}</dt><dd><Badge tone="error">{say.whole(status.tablesUnreadable)}</Badge></dd></div>}
    </dl>
  );
}

/** The promotion checks the tables again, and may find more than the dialog has shown. */
async function promoteWithLoss(): Promise<void> {
  const { unreadable } = await api.promote(true);
  if (unreadable.length > 0) note(`${t('standby.unreadable')}: ${unreadable.map(({ table }) => table).join(', ')}`);
}

function ActionDialog({ action, status, onClose }: { action: Action; status: Standby; onClose: () => void }): JSX.Element {
  const [source, setSource] = useState('');
  const title = t(`standby.${action}`);
  if (action === 'follow') {
    return (
      <FormDialog title={title} action={title} submit={() => api.follow(source.trim())} onClose={onClose}>
        <Text label={t('standby.source')} value={source} onInput={setSource} required autofocus hint={t('standby.followText')} />
      </FormDialog>
    );
  }
  if (action === 'promote' && !status.lossless) {
    const text = status.tablesUnreadable > 0
      ? t('standby.unreadableText', { tables: status.unreadable.map(({ table }) => table).join(', ') })
      : t('standby.lossText', { time: status.completeUntil ?? '–' });
    return <Confirm title={title} text={text} name="promote" action={title} order={promoteWithLoss} onClose={onClose} />;
  }
  const order = action === 'promote' ? () => api.promote(false) : api[action];
  return <Confirm title={title} text={t(`standby.${action}Text`)} action={title} order={order} onClose={onClose} />;
}
