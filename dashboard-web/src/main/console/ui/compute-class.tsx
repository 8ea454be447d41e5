/** Shows a compute class, and lets the cluster's operators change it. */
import { useState } from 'preact/hooks';
import type { ComputeClass, Promotion } from '../api/elastic';
import { useStore } from '../live/store';
import { t } from '../words/words';
import { note, useOrder } from './orders';
import { Button, Card, may, Switch, Trouble } from './parts';
import { who } from './who';

const CLASSES: ComputeClass[] = ['auto', 'shared', 'dedicated'];

interface Props {
  value: ComputeClass;
  promotion: Promotion | undefined;
  /** Missing where the class cannot be changed. */
  save: ((value: ComputeClass) => Promise<unknown>) | undefined;
}

export function ComputeClassCard({ value, promotion = 'none', save }: Props) {
  const session = useStore(who);
  const [chosen, setChosen] = useState<ComputeClass>();
  const shown = chosen ?? value;
  const [submit, order] = useOrder(async () => save?.(shown), () => {
    note(t('computeClass.saved'));
    setChosen(undefined);
  });
  const text = <p class="hint">{t(`computeClass.${shown}.text`)} {promotion !== 'none' && t(`promotion.${promotion}`)}</p>;
  return (
    <Card title={t('computeClass')} class="stack">
      {save && session && !session.tenant && may(session.role, 'operator') ? (
        <form onSubmit={(event) => { event.preventDefault(); void submit(); }}>
          <div class="field">
            <Switch label={t('computeClass')} value={shown} onChange={setChosen} choices={CLASSES.map((each) => ({ value: each, text: t(`computeClass.${each}`) }))} />
            {text}
          </div>
          <Trouble error={order.error} />
          <footer><Button kind="main" type="submit" busy={order.busy} disabled={shown === value && promotion === 'none'}>{t('computeClass.set')}</Button></footer>
        </form>
      ) : <><b>{t(`computeClass.${value}`)}</b>{text}</>}
    </Card>
  );
}
