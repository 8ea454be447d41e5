/** The cluster's feature level, and the button that finalizes an upgrade. */
import { useState } from 'preact/hooks';
import { upgrade as api } from '../api/manager';
import { useAsked } from '../live/asked';
import { t } from '../words/words';
import { Confirm } from './dialog';
import { Answer, Button, Card, For } from './parts';

const REFRESH_MS = 5000;

export function UpgradeCard() {
  const asked = useAsked(api.status, [], REFRESH_MS);
  const [confirming, setConfirming] = useState(false);
  const close = () => {
    setConfirming(false);
    asked.again();
  };
  return (
    <Card title={t('upgrade.level')} class="stack">
      <Answer asked={asked}>
        {({ featureLevel: level, maxFeatureLevel: max, finalized, canFinalize, reason }) => (
          <>
            <p class="prose">{finalized ? t('upgrade.finalized', { level }) : t('upgrade.pending', { level, max })}</p>
            {reason && <p class="notice warning">{reason}</p>}
            {!finalized && (
              <For role="admin">
                <footer><Button kind="main" disabled={!canFinalize} onClick={() => setConfirming(true)}>{t('upgrade.finalize')}</Button></footer>
              </For>
            )}
          </>
        )}
      </Answer>
      {confirming && <Confirm title={t('upgrade.finalize')} text={t('upgrade.warning')} action={t('upgrade.finalize')} order={api.finalize} onClose={close} />}
    </Card>
  );
}
