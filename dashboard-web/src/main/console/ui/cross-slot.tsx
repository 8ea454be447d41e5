/** A table's cross-slot mode, and how much of its load crosses slots. */
import type { Table } from '../api/types';
import { say, t } from '../words/words';
import { Switch } from './parts';

const MODES: Table['crossSlot'][] = ['atomic', 'refuse', 'serve'];

export function CrossSlot({ value, onChange }: { value: Table['crossSlot']; onChange: (value: Table['crossSlot']) => void }) {
  return (
    <div class="field">
      <span class="label">{t('crossSlot')}</span>
      <Switch label={t('crossSlot')} value={value} onChange={onChange} choices={MODES.map((mode) => ({ value: mode, text: t(`crossSlot.${mode}`) }))} />
      <p class="hint">{t(`crossSlot.${value}Hint`)}</p>
    </div>
  );
}

/** An entry of a list of facts; absent where no transaction can cross slots. */
export function CrossSlotShare({ table }: { table: Table }) {
  if (table.crossSlot !== 'atomic' || table.slots === 1) return null;
  return <div title={t('crossSlot.shareHint')}><dt>{t('crossSlot.share')}</dt><dd>{say.percent(table.crossSlotShare ?? 0)}</dd></div>;
}
