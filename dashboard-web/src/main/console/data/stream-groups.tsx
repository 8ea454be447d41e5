/** A stream's consumer groups, with their consumers and pending entries. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../api/request';
import { useAsked } from '../live/asked';
import { Confirm } from '../ui/dialog';
import { FormDialog } from '../ui/form-dialog';
import { Answer, Button, Text } from '../ui/parts';
import { say, t } from '../words/words';
import { preview, unescape, type Bytes } from './bytes';
import { list, write, type Command, type Source } from './client';
import { readConsumers, readGroups, readPending } from './groups';
import { usePages } from './pages';

interface Props {
  table: Source;
  name: Bytes;
  version: number;
  onChanged: () => void;
  onShowEntry: (id: string) => void;
}

export function StreamGroups(props: Props): JSX.Element {
  const { table, name, version, onChanged } = props;
  const asked = useAsked(() => readGroups(table, name), [version]);
  const [chosen, setChosen] = useState<Bytes>();
  const [adding, setAdding] = useState(false);
  const [deleting, setDeleting] = useState<Bytes>();
  const shown = (asked.value?.find((group) => group.name === chosen) ?? asked.value?.[0])?.name;
  return (
    <>
      <Answer asked={asked} empty={(groups) => groups.length === 0 && t('group.none')}>{(groups) => (
        <table class="elements stacked" aria-label={t('group.all')}>
          <thead><tr><th>{t('group.name')}</th><th>{t('group.pending')}</th><th>{t('group.lag')}</th><th>{t('group.lastDelivered')}</th><td /></tr></thead>
          <tbody>
            {groups.map((group) => (
              <tr key={group.name}>
                <td><button type="button" class="choice" aria-pressed={group.name === shown} onClick={() => setChosen(group.name)}><code>{preview(group.name)}</code></button></td>
                <td data-label={t('group.pending')}>{say.whole(group.pending)}</td>
                <td data-label={t('group.lag')}>{say.whole(group.lag)}</td>
                <td data-label={t('group.lastDelivered')}><code>{group.lastDeliveredId}</code></td>
                <td>{!table.asOf && <Button kind="bare" onClick={() => setDeleting(group.name)}>{t('delete')}</Button>}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}</Answer>
      {!table.asOf && <span><Button icon="plus" onClick={() => setAdding(true)}>{t('group.new')}</Button></span>}
      {shown !== undefined && <GroupDetails key={shown} {...props} group={shown} />}
      {adding && <NewGroup {...props} onClose={() => setAdding(false)} />}
      {deleting !== undefined && (
        <Confirm title={t('group.delete')} text={t('group.deleteText', { name: preview(deleting) })} action={t('delete')}
          order={() => write(table, [['XGROUP', 'DESTROY', name, deleting]]).then(onChanged)} onClose={() => setDeleting(undefined)} />
      )}
    </>
  );
}

function NewGroup({ table, name, onChanged, onClose }: Props & { onClose: () => void }): JSX.Element {
  const [group, setGroup] = useState('');
  const [after, setAfter] = useState('$');
  return (
    <FormDialog title={t('group.new')} action={t('save')} submit={() => write(table, [['XGROUP', 'CREATE', name, unescape(group), unescape(after.trim())]]).then(onChanged)} onClose={onClose}>
      <Text label={t('name')} value={group} onInput={setGroup} required autofocus />
      <Text label={t('group.lastDelivered')} value={after} onInput={setAfter} hint={t('group.startHint')} required />
    </FormDialog>
  );
}

function GroupDetails(props: Props & { group: Bytes }): JSX.Element {
  const { table, name, group, version } = props;
  const asked = useAsked(() => readConsumers(table, name, group), [version]);
  const [consumer, setConsumer] = useState<Bytes>();
  return (
    <>
      <h3>{t('group.consumersOf', { name: preview(group) })}</h3>
      <Answer asked={asked} empty={(consumers) => consumers.length === 0 && t('group.noConsumers')}>{(consumers) => (
        <table class="elements consumers" aria-label={t('group.consumers')}>
          <thead><tr><th>{t('group.consumer')}</th><th>{t('group.pending')}</th><th>{t('group.idle')}</th></tr></thead>
          <tbody>
            {consumers.map((each) => (
              <tr key={each.name}>
                <td>
                  <button type="button" class="choice" aria-pressed={each.name === consumer} onClick={() => setConsumer(each.name === consumer ? undefined : each.name)}>
                    <code>{preview(each.name)}</code>
                  </button>
                </td>
                <td>{say.whole(each.pending)}</td>
                <td>{say.duration(each.idleMs / 1000)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}</Answer>
      <h3>{consumer === undefined ? t('group.pendingEntries') : t('group.pendingOf', { name: preview(consumer) })}</h3>
      <Pending key={consumer} {...props} consumer={consumer} />
    </>
  );
}

function Pending({ table, name, group, consumer, version, onChanged, onShowEntry }: Props & { group: Bytes; consumer?: Bytes }): JSX.Element {
  const [asked, pager] = usePages((cursor) => readPending(table, name, group, consumer, cursor), version);
  const [acknowledging, setAcknowledging] = useState<string>();
  const [claiming, setClaiming] = useState<string>();
  const [owner, setOwner] = useState('');
  const change = async (command: Command): Promise<void> => {
    const [reply] = await write(table, [command]);
    if (reply !== 1 && list(reply).length === 0) throw new ApiError(409, 'commands_failed', t('group.notPending'));
    onChanged();
  };
  return (
    <>
      <Answer asked={asked} empty={({ items }) => items.length === 0 && t('group.nonePending')}>{({ items }) => (
        <table class="elements stacked" aria-label={t('group.pendingEntries')}>
          <thead><tr><th>{t('data.entryId')}</th><th>{t('group.consumer')}</th><th>{t('group.idle')}</th><th>{t('group.deliveries')}</th><td /></tr></thead>
          <tbody>
            {items.map(({ id, ...entry }) => (
              <tr key={id}>
                <td><button type="button" class="choice" onClick={() => onShowEntry(id)}><code>{id}</code></button></td>
                <td data-label={t('group.consumer')}><code>{preview(entry.consumer)}</code></td>
                <td data-label={t('group.idle')}>{say.duration(entry.idleMs / 1000)}</td>
                <td data-label={t('group.deliveries')}>{say.whole(entry.deliveries)}</td>
                <td>
                  {!table.asOf && <Button kind="bare" onClick={() => setClaiming(id)}>{t('group.claim')}</Button>}
                  {!table.asOf && <Button kind="bare" onClick={() => setAcknowledging(id)}>{t('group.acknowledge')}</Button>}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}</Answer>
      {pager}
      {acknowledging && (
        <Confirm title={t('group.acknowledge')} text={t('group.acknowledgeText', { id: acknowledging })} action={t('group.acknowledge')}
          order={() => change(['XACK', name, group, acknowledging])} onClose={() => setAcknowledging(undefined)} />
      )}
      {claiming && (
        <FormDialog title={t('group.claim')} action={t('group.claim')} submit={() => change(['XCLAIM', name, group, unescape(owner), '0', claiming, 'JUSTID'])} onClose={() => setClaiming(undefined)}>
          <Text label={t('group.consumer')} value={owner} onInput={setOwner} hint={t('group.claimHint', { id: claiming })} required autofocus />
        </FormDialog>
      )}
    </>
  );
}
