/** The bounds within which a tenant sets its own spend limit and the size of its tables. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { tenants } from '../api/manager';
import type { SelfService } from '../api/tenants';
import { DIMENSIONS } from '../derive/elastic';
import { limitText, parseLimit } from '../derive/tenants';
import { t } from '../words/words';
import { note, useOrder } from './orders';
import { Button, Card, Text, Trouble } from './parts';
import { InCluster, useStandalone } from './scope';

export const mayResize = (bounds?: SelfService): boolean => bounds !== undefined && (bounds.units > 0 || bounds.readers > 0 || bounds.writers > 1);

export function SelfServiceCard({ tenant, bounds, onChanged }: { tenant: string; bounds: SelfService; onChanged: () => void }): JSX.Element {
  const [spend, setSpend] = useState(limitText('spendLimitCents', bounds.spendLimitCents));
  const [size, setSize] = useState({ units: String(bounds.units), readers: String(bounds.readers), writers: String(bounds.writers) });
  const spendLimitCents = parseLimit('spendLimitCents', spend);
  const selfService = { spendLimitCents, units: Number(size.units), readers: Number(size.readers), writers: Number(size.writers) };
  const [save, order] = useOrder(() => tenants.change(tenant, { selfService }).finally(onChanged), () => note(t('limits.saved')));
  return (
    <Card title={t('selfService')} class="stack">
      <p class="hint">{useStandalone() ? t('standalone.selfService') : t('selfService.hint')}</p>
      <form onSubmit={(event) => { event.preventDefault(); void save(); }}>
        <div class="field-row compact">
          <Text label={t('selfService.spend')} value={spend} onInput={setSpend} maxLength={24} error={spendLimitCents === undefined ? t('limits.amount') : undefined} />
          <InCluster>{DIMENSIONS.map((name) => <Text key={name} label={t(`dimension.${name}`)} value={size[name]} onInput={(text) => setSize({ ...size, [name]: text })} maxLength={8} />)}</InCluster>
        </div>
        <Trouble error={order.error} />
        <footer>
          <Button kind="main" type="submit" busy={order.busy} disabled={!Object.values(selfService).every(Number.isFinite)}>{t('selfService.save')}</Button>
        </footer>
      </form>
    </Card>
  );
}
