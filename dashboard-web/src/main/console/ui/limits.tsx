/** The form for the limits of a tenant or table. */
import { useState } from 'preact/hooks';
import type { LimitName, Limits } from '../api/tenants';
import { limitText, parseLimit } from '../derive/tenants';
import { useStore } from '../live/store';
import { t } from '../words/words';
import { note, useOrder } from './orders';
import { Button, Card, may, Text, Trouble } from './parts';
import { who } from './who';

export const TABLE_LIMITS: LimitName[] = ['requestUnitsPerSecond', 'burstRequestUnits', 'connections', 'storedBytes'];

interface Props {
  title: string;
  hint: string;
  names: LimitName[];
  limits: Limits;
  /** Those of the names that a tenant may set. */
  ownNames?: LimitName[];
  save: (changes: Limits) => Promise<unknown>;
}

const unsetText = (name: LimitName) => (name === 'burstRequestUnits' ? t('limits.oneSecond') : t('limits.none'));

/** Read-only for viewers, and for tenants except for `ownNames`. */
export function LimitsCard(props: Props) {
  const { title, hint, names, limits, ownNames = [] } = props;
  const session = useStore(who);
  return (
    <Card title={title} class="stack">
      <p class="hint">{hint}</p>
      {session && !session.tenant && may(session.role, 'operator') ? <LimitsForm key={names.map((name) => limits[name]).join()} {...props} /> : (
        <dl class="facts plain">
          {names.map((name) => <div key={name}><dt>{t(`limit.${name}`)}</dt><dd>{limitText(name, limits[name]) || unsetText(name)}</dd></div>)}
        </dl>
      )}
      {session?.tenant && may(session.role, 'operator') && ownNames.length > 0 && <LimitsForm key={ownNames.map((name) => limits[name]).join()} {...props} names={ownNames} />}
    </Card>
  );
}

function LimitsForm({ names, limits, save }: Props) {
  const [typed, setTyped] = useState<Partial<Record<LimitName, string>>>({});
  const edited = names.filter((name) => typed[name] !== undefined);
  const valueOf = (name: LimitName) => parseLimit(name, typed[name] ?? '');
  const [submit, order] = useOrder(() => save(Object.fromEntries(edited.map((name) => [name, valueOf(name)]))), () => note(t('limits.saved')));
  return (
    <form onSubmit={(event) => { event.preventDefault(); void submit(); }}>
      <div class="field-row">
        {names.map((name) => (
          <Text key={name} label={t(`limit.${name}`)} value={typed[name] ?? limitText(name, limits[name])} placeholder={unsetText(name)} maxLength={24}
            onInput={(text) => setTyped((before) => ({ ...before, [name]: text }))} hint={formatHint(name)}
            error={valueOf(name) === undefined ? formatHint(name) ?? t('limits.whole') : undefined} />
        ))}
      </div>
      <Trouble error={order.error} />
      <footer>
        <Button kind="main" type="submit" busy={order.busy} disabled={edited.length === 0 || edited.some((name) => valueOf(name) === undefined)}>{t('limits.apply')}</Button>
      </footer>
    </form>
  );
}

function formatHint(name: LimitName): string | undefined {
  return name === 'storedBytes' ? t('limits.size') : name === 'spendLimitCents' ? t('limits.amount') : undefined;
}
