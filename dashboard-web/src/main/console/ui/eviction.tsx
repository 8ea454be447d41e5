/** A table's eviction policy, and the storage quota at which it acts. */
import { useState } from 'preact/hooks';
import { tables as api } from '../api/manager';
import type { EvictionPolicy } from '../api/tenants';
import type { Table } from '../api/types';
import { EVICTION_POLICIES, isSharedDatabase, storageQuota } from '../derive/tenants';
import { useOwner } from '../live/owner';
import { say, t } from '../words/words';
import { note, useOrder } from './orders';
import { Button, Card, Select, Trouble } from './parts';

export function EvictionCard({ table, saved }: { table: Table; saved: EvictionPolicy }) {
  const [policy, setPolicy] = useState(saved);
  const [save, order] = useOrder(() => api.setEviction(table.name, policy, table.etag), () => note(t('eviction.saved')));
  const owner = useOwner(table);
  const quota = storageQuota(table.limits, owner?.limits);
  return (
    <Card title={t('eviction')}>
      <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
        <p class="prose">{t('eviction.about')} {isSharedDatabase(table, owner) && t('eviction.shared')}</p>
        <Select label={t('eviction.policy')} value={policy} onChange={setPolicy} hint={t(`eviction.${policy}`)}
          choices={EVICTION_POLICIES.map((value) => ({ value, text: value }))} />
        {owner !== undefined && (quota === undefined
          ? <p class={policy === 'noeviction' ? 'hint' : 'notice warning'}>{t('eviction.noQuota')}</p>
          : <p class="hint">{t('eviction.quota', { size: say.bytes(quota) })}</p>)}
        <Trouble error={order.error} />
        <footer><Button kind="main" type="submit" busy={order.busy} disabled={policy === saved}>{t('eviction.set')}</Button></footer>
      </form>
    </Card>
  );
}
