/** This cluster's region, the gateways of other regions, and the home region of each tenant. */
import { useState } from 'preact/hooks';
import type { Region, Regions } from '../api/elastic';
import { regions as api } from '../api/manager';
import { addressList } from '../derive/elastic';
import { useAsked } from '../live/asked';
import { Confirm } from '../ui/dialog';
import { FormDialog } from '../ui/form-dialog';
import { Answer, Badge, Button, Card, For, Page, Quiet, Select, Text } from '../ui/parts';
import { Rows } from '../ui/rows';
import { StandbyCard } from '../ui/standby';
import { t } from '../words/words';

const REFRESH_MS = 5000;

interface Props {
  map: Regions;
  onChange: () => void;
}

export function RegionsPage() {
  const asked = useAsked(api.status, [], REFRESH_MS);
  return (
    <Page title={t('regions')}>
      <Answer asked={asked}>{(map) => (
        <>
          <LocalRegion map={map} onChange={asked.again} />
          {map.local && <><OtherRegions map={map} onChange={asked.again} /><Homes map={map} onChange={asked.again} /></>}
        </>
      )}</Answer>
      <StandbyCard />
    </Page>
  );
}

function LocalRegion({ map, onChange }: Props) {
  const [name, setName] = useState<string>();
  const edit = <For role="admin"><Button onClick={() => setName(map.local)}>{map.local ? t('rename') : t('region.name')}</Button></For>;
  return (
    <Card title={<>{t('region.local')} {map.local && <Badge tone="good">{map.local}</Badge>}</>} aside={edit} class="stack">
      <p class="prose">{t('region.about')}</p>
      {name !== undefined && (
        <FormDialog title={t('region.name')} action={t('save')} submit={() => api.name(name.trim()).then(onChange)} onClose={() => setName(undefined)}>
          <Text label={t('name')} value={name} onInput={setName} required autofocus maxLength={63} placeholder="eu" />
        </FormDialog>
      )}
    </Card>
  );
}

function OtherRegions({ map, onChange }: Props) {
  const [editing, setEditing] = useState<Region>();
  const [deleting, setDeleting] = useState<string>();
  const add = <For role="admin"><Button icon="plus" onClick={() => setEditing({ name: '', gateways: [], tls: true })}>{t('region.add')}</Button></For>;
  return (
    <Card title={t('region.others')} aside={add}>
      {map.regions.length === 0 ? <Quiet>{t('region.none')}</Quiet> : (
        <Rows label={t('region.others')} items={map.regions} keyOf={(region) => region.name} columns={[
          { title: t('region'), cell: (region) => region.name },
          { title: t('gateways'), width: 'minmax(0, 2fr)', cell: ({ gateways }) => <code title={gateways.join(', ')}>{gateways.join(', ')}</code> },
          { title: t('region.transport'), wide: true, cell: (region) => <Badge tone={region.tls ? 'good' : 'warning'}>{region.tls ? 'TLS' : t('region.plain')}</Badge> },
          { title: t('action'), right: true, width: '10rem', cell: (region) => (
            <For role="admin">
              <Button kind="bare" onClick={() => setEditing(region)}>{t('change')}</Button>
              <Button kind="bare" onClick={() => setDeleting(region.name)}>{t('delete')}</Button>
            </For>
          ) },
        ]} />
      )}
      {editing && <EditRegion region={editing} onClose={() => { setEditing(undefined); onChange(); }} />}
      {deleting && <Confirm title={t('region.delete', { name: deleting })} text={t('region.deleteText')} action={t('delete')}
        order={() => api.remove(deleting).then(onChange)} onClose={() => setDeleting(undefined)} />}
    </Card>
  );
}

function EditRegion({ region, onClose }: { region: Region; onClose: () => void }) {
  const [name, setName] = useState(region.name);
  const [gateways, setGateways] = useState(region.gateways.join(', '));
  const [transport, setTransport] = useState(region.tls ? 'tls' : 'plain');
  const submit = () => api.put(name.trim(), { gateways: addressList(gateways), tls: transport === 'tls' });
  return (
    <FormDialog title={region.name || t('region.add')} action={t('save')} submit={submit} onClose={onClose}>
      {!region.name && <Text label={t('name')} value={name} onInput={setName} required autofocus maxLength={63} placeholder="us" />}
      <Text label={t('gateways')} value={gateways} onInput={setGateways} required hint={t('region.gatewaysHint')} />
      <Select label={t('region.transport')} value={transport} onChange={setTransport} choices={[{ value: 'tls', text: 'TLS' }, { value: 'plain', text: t('region.plain') }]} />
    </FormDialog>
  );
}

function Homes({ map, onChange }: Props) {
  const [adding, setAdding] = useState(false);
  const [deleting, setDeleting] = useState<string>();
  return (
    <Card title={t('homes')} aside={<For role="admin"><Button icon="plus" onClick={() => setAdding(true)}>{t('home.set')}</Button></For>}>
      {map.homes.length === 0 ? <Quiet>{t('home.none')}</Quiet> : (
        <Rows label={t('homes')} items={map.homes} keyOf={(home) => home.tenant} atOnce={12} columns={[
          { title: t('tenant'), cell: (home) => <code>{home.tenant}</code>, by: (home) => home.tenant },
          { title: t('region'), cell: (home) => home.region, by: (home) => home.region },
          { title: t('action'), right: true, cell: (home) => <For role="admin"><Button kind="bare" onClick={() => setDeleting(home.tenant)}>{t('delete')}</Button></For> },
        ]} />
      )}
      {adding && <SetHome names={[...map.regions.map((region) => region.name), map.local]} onClose={() => { setAdding(false); onChange(); }} />}
      {deleting && <Confirm title={t('home.delete', { name: deleting })} text={t('home.text')} action={t('delete')}
        order={() => api.removeHome(deleting).then(onChange)} onClose={() => setDeleting(undefined)} />}
    </Card>
  );
}

function SetHome({ names, onClose }: { names: string[]; onClose: () => void }) {
  const [tenant, setTenant] = useState('');
  const [region, setRegion] = useState(names[0] ?? '');
  return (
    <FormDialog title={t('home.set')} action={t('save')} submit={() => api.setHome(tenant.trim(), region)} onClose={onClose}>
      <p class="prose">{t('home.text')}</p>
      <Text label={t('tenant')} value={tenant} onInput={setTenant} required autofocus maxLength={64} hint={t('home.tenantHint')} />
      <Select label={t('region')} value={region} onChange={setRegion} choices={names.map((name) => ({ value: name, text: name }))} />
    </FormDialog>
  );
}
