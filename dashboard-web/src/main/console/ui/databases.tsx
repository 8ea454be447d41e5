/** Whether a tenant's databases 0 to 15 are shared or separate. */
import { useState } from 'preact/hooks';
import { tenants as api } from '../api/manager';
import type { Databases, Tenant } from '../api/tenants';
import { t } from '../words/words';
import { Confirm } from './dialog';
import { Button, Card, For, Switch } from './parts';

const MODES: Databases[] = ['shared', 'separate'];

export function DatabasesField({ value, onChange }: { value: Databases; onChange: (value: Databases) => void }) {
  return (
    <div class="field">
      <span class="label">{t('databases')}</span>
      <Switch label={t('databases')} value={value} onChange={onChange} choices={MODES.map((mode) => ({ value: mode, text: t(`databases.${mode}`) }))} />
      <p class="hint">{t(`databases.${value}.text`)}</p>
    </div>
  );
}

export function DatabasesCard({ tenant, mode, onChanged }: { tenant: Tenant; mode: Databases; onChanged: () => void }) {
  const [wanted, setWanted] = useState<Databases>();
  const other = mode === 'shared' ? 'separate' : 'shared';
  return (
    <Card title={t('databases')} class="stack">
      <b>{t(`databases.${mode}`)}</b>
      <p class="hint">{t(`databases.${mode}.text`)}</p>
      <For role="operator"><footer><Button onClick={() => setWanted(other)}>{t(`databases.${other}.switch`)}</Button></footer></For>
      {wanted && (
        <Confirm title={t(`databases.${wanted}.switch`)} action={t(`databases.${wanted}.switch`)}
          text={<><p>{t(`databases.${wanted}.text`)}</p><p class="notice warning">{t(`databases.${wanted}.warning`, { tenant: tenant.name })}</p></>}
          order={() => api.change(tenant.name, { databases: wanted }, tenant.etag).finally(onChanged)} onClose={() => setWanted(undefined)} />
      )}
    </Card>
  );
}
