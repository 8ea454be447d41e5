/** A new login as environment variables. The manager keeps only its hash. */
import type { JSX } from 'preact';
import type { AccessToken } from '../api/data';
import { t } from '../words/words';
import { Copyable } from './copyable';

export function Credentials({ login }: { login: AccessToken }): JSX.Element {
  const http = login.httpUrl ? [`UPSTASH_REDIS_REST_URL=${login.httpUrl}`, `UPSTASH_REDIS_REST_TOKEN=${login.token}`] : [];
  return (
    <>
      <p class="notice warning" role="alert">{t('connect.once')}</p>
      <Copyable text={[`REDIS_URL=${login.url}`, ...http].join('\n')} />
    </>
  );
}
