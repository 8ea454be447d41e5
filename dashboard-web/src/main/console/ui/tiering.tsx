/** How much data is cached on storage servers, and how often reads go to the object store. */
import type { Tiering } from '../api/serverless';
import { say, t } from '../words/words';
import { Bar, Card } from './parts';

export function TieringCard({ tiering }: { tiering: Tiering }) {
  const { hotBytes, coldBytes, cacheCapacityBytes, cacheHitRate, requests, uploadedBytes, downloadedBytes } = tiering;
  const capacity = cacheCapacityBytes === undefined ? '' : ` / ${say.bytes(cacheCapacityBytes)}`;
  const bytes = (
    <Card title={t('tiering')} class="stack">
      <dl class="facts plain">
        <div><dt>{t('tiering.hot')}</dt><dd>{say.bytes(hotBytes)}{capacity}</dd></div>
        <div><dt>{t('tiering.cold')}</dt><dd>{say.bytes(coldBytes)}</dd></div>
        <div><dt>{t('tiering.live')}</dt><dd>{say.bytes(tiering.liveBytes)}</dd></div>
        <div><dt>{t('tiering.garbage')}</dt><dd>{say.bytes(tiering.garbageBytes)}</dd></div>
        <div><dt>{t('tiering.history')}</dt><dd>{say.bytes(tiering.historyBytes)}</dd></div>
        {!requests && <div><dt>{t('tiering.requests')}</dt><dd>{say.whole(tiering.requestCount)}</dd></div>}
        <div><dt>{t('tiering.hitRate')}</dt><dd>{cacheHitRate === undefined ? '–' : say.percent(cacheHitRate)}</dd></div>
      </dl>
      <Bar part={cacheHitRate ?? 0} tone="good" />
    </Card>
  );
  if (!requests) return bytes;
  return (
    <div class="columns even">
      {bytes}
      <Card title={t('tiering.requests')} aside={<small>{t('tiering.since')}</small>} class="stack">
        <dl class="facts plain">
          <div><dt>GET</dt><dd>{say.whole(requests.get)} · {say.bytes(downloadedBytes)}</dd></div>
          <div><dt>PUT</dt><dd>{say.whole(requests.put)} · {say.bytes(uploadedBytes)}</dd></div>
          <div><dt>LIST</dt><dd>{say.whole(requests.list)}</dd></div>
          <div><dt>DELETE</dt><dd>{say.whole(requests.delete)}</dd></div>
        </dl>
      </Card>
    </div>
  );
}
