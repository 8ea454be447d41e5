/** The webhooks that alerts are sent to. */
import { useState } from 'preact/hooks';
import { webhooks as api } from '../api/manager';
import type { Webhook, WebhookFormat } from '../api/webhooks';
import { useAsked } from '../live/asked';
import { say, t } from '../words/words';
import { Confirm, Dialog } from './dialog';
import { note, useOrder } from './orders';
import { Answer, Badge, Button, Card, For, Quiet, Select, Text, Trouble } from './parts';
import { Rows } from './rows';
import { NewSecret } from './secret';

const REFRESH_MS = 5000;
const FORMATS: { value: WebhookFormat; text: string }[] = [{ value: 'alertmanager', text: 'Alertmanager' }, { value: 'slack', text: 'Slack' }];

export function WebhooksCard() {
  const asked = useAsked(api.list, [], REFRESH_MS);
  const [adding, setAdding] = useState(false);
  const [deleting, setDeleting] = useState<string>();
  const [test, testing] = useOrder(api.test, () => note(t('webhook.tested')));
  return (
    <Card title={t('webhooks')} aside={<For role="admin"><Button icon="plus" onClick={() => setAdding(true)}>{t('webhook.add')}</Button></For>}>
      <Answer asked={asked}>{(all) => all.length === 0 ? <Quiet>{t('webhook.none')}</Quiet> : (
        <Rows label={t('webhooks')} items={all} keyOf={(webhook) => webhook.name} columns={[
          { title: t('name'), cell: (webhook) => webhook.name },
          { title: t('webhook.url'), width: 'minmax(0, 2fr)', wide: true, cell: (webhook) => <code>{webhook.origin}</code> },
          { title: t('tenant'), wide: true, cell: (webhook) => webhook.tenant ?? t('webhook.all') },
          { title: t('webhook.last'), cell: (webhook) => <LastDelivery webhook={webhook} /> },
          { title: t('action'), right: true, width: '12rem', cell: (webhook) => (
            <For role="admin">
              <Button kind="bare" disabled={testing.busy} onClick={() => { void test(webhook.name); }}>{t('webhook.test')}</Button>
              <Button kind="bare" onClick={() => setDeleting(webhook.name)}>{t('delete')}</Button>
            </For>
          ) },
        ]} />
      )}</Answer>
      <Trouble error={testing.error} />
      {adding && <AddWebhook onClose={() => { setAdding(false); asked.again(); }} />}
      {deleting && <Confirm title={t('webhook.delete', { name: deleting })} text={t('webhook.deleteText')} action={t('delete')}
        order={() => api.remove(deleting).then(asked.again)} onClose={() => setDeleting(undefined)} />}
    </Card>
  );
}

function LastDelivery({ webhook }: { webhook: Webhook }) {
  if (webhook.error) return <span title={webhook.error}><Badge tone="error">{t('webhook.failing')}</Badge></span>;
  return <>{webhook.deliveredAt ? say.ago(webhook.deliveredAt) : '–'}</>;
}

function AddWebhook({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('');
  const [url, setUrl] = useState('');
  const [format, setFormat] = useState<WebhookFormat>('alertmanager');
  const [tenant, setTenant] = useState('');
  const [secret, setSecret] = useState<string>();
  const [save, state] = useOrder(() => api.put(name.trim(), { url, format, tenant: tenant.trim() }),
    (saved) => saved.secret ? setSecret(saved.secret) : onClose());
  return (
    <Dialog title={t('webhook.add')} onClose={onClose}>
      {secret ? <NewSecret text={t('webhook.secret')} secret={secret} onClose={onClose} /> : (
        <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
          <Text label={t('name')} value={name} onInput={setName} required autofocus maxLength={32} hint={t('webhook.nameHint')} />
          <Text label={t('webhook.url')} value={url} onInput={setUrl} required />
          <Select label={t('webhook.format')} value={format} onChange={setFormat} choices={FORMATS} />
          <Text label={t('tenant')} value={tenant} onInput={setTenant} hint={t('webhook.tenantHint')} />
          <Trouble error={state.error} />
          <footer>
            <Button onClick={onClose}>{t('cancel')}</Button>
            <Button kind="main" type="submit" busy={state.busy}>{t('save')}</Button>
          </footer>
        </form>
      )}
    </Dialog>
  );
}
