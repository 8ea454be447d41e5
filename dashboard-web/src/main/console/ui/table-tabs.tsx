/** The tabs of a table's page, and the views of the current tab. */
import type { JSX } from 'preact';
import type { Tab } from '../derive/table-tabs';
import { t } from '../words/words';
import { Link, to } from './route';

export function TableTabs({ table, tabs, view }: { table: string; tabs: Tab[]; view: string }): JSX.Element {
  const current = tabs.find(({ views }) => views.some((each) => each.view === view));
  return (
    <>
      <nav class="tabs" aria-label={t('table.views')}>
        {tabs.map((tab) => <Link key={tab.title} to={to.table(table, tab.views[0]?.view)} aria-current={tab === current ? 'page' : undefined}>{t(tab.title)}</Link>)}
      </nav>
      {current && current.views.length > 1 && (
        <nav class="subtabs" aria-label={t(current.title)}>
          {current.views.map((each) => <Link key={each.view} to={to.table(table, each.view)} aria-current={each.view === view ? 'page' : undefined}>{t(each.title)}</Link>)}
        </nav>
      )}
    </>
  );
}
