/** What happened, the newest first, by day. */
import { useState } from 'preact/hooks';
import { cluster } from '../api/manager';
import type { Occurrence, Severity } from '../api/types';
import { byDay } from '../derive/days';
import { timeOfDay } from '../derive/times';
import { useAsked } from '../live/asked';
import { picture } from '../live/live';
import { useStore } from '../live/store';
import { Icon } from '../ui/icons';
import { Answer, Button, Page, Switch } from '../ui/parts';
import { Link, to } from '../ui/route';
import { InCluster } from '../ui/scope';
import { occurrenceText } from '../words/jobs';
import { t, tag } from '../words/words';

type Filter = 'all' | 'warning';

const LOOK_MS = 15_000;

export function TimelinePage() {
  const newest = useStore(picture).occurrences;
  const [filter, setFilter] = useState<Filter>('all');
  const [older, setOlder] = useState<Occurrence[]>([]);
  const [next, setNext] = useState<number | undefined>(undefined);
  const asked = useAsked(async () => {
    const page = await cluster.occurrences();
    setNext((before) => before ?? page.next);
    return page.occurrences;
  }, [], LOOK_MS);
  const more = async () => {
    const page = await cluster.occurrences(next);
    setOlder((before) => [...before, ...page.occurrences]);
    setNext(page.next ?? 0);
  };
  return (
    <Page title={t('timeline')} beside={<Switch label={t('severity')} value={filter} onChange={setFilter} choices={[{ value: 'all', text: t('jobs.all') }, { value: 'warning', text: t('timeline.warnings') }]} />}>
      <Answer asked={asked} empty={(first) => first.length === 0 && t('timeline.none')}>
        {(first) => <Days occurrences={[...new Map([...newest, ...first, ...older].map((each) => [each.id, each])).values()].sort((a, b) => b.id - a.id)
          .filter((each) => filter === 'all' || each.severity !== 'info')} />}
      </Answer>
      {Boolean(next) && <Button onClick={() => void more()}>{t('older')}</Button>}
    </Page>
  );
}

const ICONS: Record<Severity, 'info' | 'warning' | 'error'> = { info: 'info', warning: 'warning', error: 'error' };

function Days({ occurrences }: { occurrences: Occurrence[] }) {
  const day = new Intl.DateTimeFormat(tag(), { weekday: 'long', month: 'long', day: 'numeric' });
  return (
    <div class="timeline">
      {byDay(occurrences).map((each) => (
        <section key={each.startMs}>
          <h2>{day.format(each.startMs)}</h2>
          <ol>
            {each.items.map((one) => (
              <li key={one.id} class={one.severity}>
                <time dateTime={one.at}>{timeOfDay(Date.parse(one.at))}</time>
                <Icon name={ICONS[one.severity]} />
                <span title={one.text}>{occurrenceText(one)}</span>
                <span class="about">
                  {one.node !== undefined && <InCluster><Link to={to.node(one.node)}>{t('node.name', { id: one.node })}</Link></InCluster>}
                  {one.table && <Link to={to.table(one.table)}>{one.table}</Link>}
                  {one.job !== undefined && <Link to={to.job(one.job)}>{t('job.number', { id: String(one.job) })}</Link>}
                </span>
              </li>
            ))}
          </ol>
        </section>
      ))}
    </div>
  );
}
