/** The master key and a tenant's data keys, and their rotation. */
import { useState } from 'preact/hooks';
import { encryption as api } from '../api/manager';
import { useAsked } from '../live/asked';
import { say, t } from '../words/words';
import { Confirm } from './dialog';
import { Answer, Badge, Button, Card, For } from './parts';
import { Rows } from './rows';
import { ErrorNotice } from './serverless';

const REFRESH_MS = 5000;

export function EncryptionCard() {
  const asked = useAsked(api.status, [], REFRESH_MS);
  return (
    <Card title={t('encryption')} class="stack">
      <Answer asked={asked} empty={({ enabled, error }) => !enabled && (error || t('encryption.off'))}>{({ masterKey, keyrings, pending, error }) => (
        <>
          <ErrorNotice subject={t('encryption')} error={error} />
          <dl class="facts plain">
            <div><dt>{t('encryption.masterKey')}</dt><dd><code>{masterKey}</code></dd></div>
            <div><dt>{t('encryption.keyrings')}</dt><dd>{say.whole(keyrings)}</dd></div>
            <div><dt>{t('encryption.pending')}</dt><dd>{say.whole(pending)}</dd></div>
          </dl>
          <Rotate action={t('encryption.rotate')} text={t('encryption.rotateText')} order={api.rotate} onClose={asked.again} />
        </>
      )}</Answer>
    </Card>
  );
}

export function KeyringCard({ tenant }: { tenant: string }) {
  const enabled = useAsked(api.status, []).value?.enabled;
  const asked = useAsked(() => api.keys(tenant), [tenant]);
  return (
    <Card title={t('keyring')} class="stack">
      <Answer asked={asked} empty={({ keys }) => keys.length === 0 && (enabled === false ? t('encryption.off') : t('keyring.none'))}>{({ keys }) => (
        <Rows label={t('keyring')} items={keys.toReversed()} keyOf={(key) => key.id} atOnce={6} columns={[
          { title: 'ID', cell: ({ id, current }) => <><code>{id}</code> {current && <Badge tone="good">{t('keyring.current')}</Badge>}</> },
          { title: t('about.since'), right: true, cell: ({ createdAt }) => <span class="when">{say.clock(createdAt)}</span> },
        ]} />
      )}</Answer>
      {enabled && <Rotate action={t('keyring.rotate')} text={t('keyring.rotateText')} order={() => api.addKey(tenant)} onClose={asked.again} />}
    </Card>
  );
}

function Rotate({ action, text, order, onClose }: { action: string; text: string; order: () => Promise<unknown>; onClose: () => void }) {
  const [confirming, setConfirming] = useState(false);
  return (
    <For role="admin">
      <footer><Button icon="key" onClick={() => setConfirming(true)}>{action}</Button></footer>
      {confirming && <Confirm title={action} text={text} action={action} order={order} onClose={() => { setConfirming(false); onClose(); }} />}
    </For>
  );
}
