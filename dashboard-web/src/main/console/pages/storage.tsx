/** Where a standalone server keeps its data. A cluster has this on its Serverless page. */
import type { JSX } from 'preact';
import { serverless as api } from '../api/manager';
import type { ServerlessStatus } from '../api/serverless';
import { totalLag } from '../derive/serverless';
import { useAsked } from '../live/asked';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { Answer, Card, Page } from '../ui/parts';
import { AcceptObjectStore } from '../ui/recovery';
import { ErrorNotice, lagText } from '../ui/serverless';
import { TieringCard } from '../ui/tiering';
import { say, t } from '../words/words';

const REFRESH_MS = 2000;

export function StoragePage(): JSX.Element {
  const asked = useAsked(api.status, [], REFRESH_MS);
  return <Page title={t('storage')}><Answer asked={asked}>{(status) => <Storage status={status} />}</Answer></Page>;
}

function Storage({ status: { storage, walGroups, tiering } }: { status: ServerlessStatus }): JSX.Element {
  const { cluster } = useStore(picture);
  return (
    <>
      {walGroups.map(({ id, error }) => <ErrorNotice key={id} subject="WAL" error={error} />)}
      {storage.map(({ id, error }) => <ErrorNotice key={id} subject={t('upload.error')} error={error} />)}
      {storage.some(({ error }) => error.includes('object-store accept')) && <AcceptObjectStore />}
      <Card class="stack">
        <dl class="facts plain">
          <div><dt>{t('storage.objectStore')}</dt><dd><code>{storage[0]?.objectStore}</code></dd></div>
          <div><dt>{t('standalone.free')}</dt><dd>{say.bytes(cluster?.diskFreeBytes)}</dd></div>
          <div><dt>{t('wal.retained')}</dt><dd>{say.bytes(walGroups.reduce((sum, group) => sum + group.retainedBytes, 0))}</dd></div>
          <div><dt>{t('upload.lag')}</dt><dd>{lagText(totalLag(storage))}</dd></div>
        </dl>
      </Card>
      {tiering && <TieringCard tiering={tiering} />}
    </>
  );
}
