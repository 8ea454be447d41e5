/** Which views a table's page has, and how they are grouped into tabs. */
import type { Key } from '../words/words';

export interface View {
  /** The last part of the path. */
  view: string;
  title: Key;
}

/** A tab opens its first view. */
export interface Tab {
  title: Key;
  views: View[];
}

export interface Audience {
  serverless: boolean;
  tenant: boolean;
  standalone: boolean;
  seesData: boolean;
}

const viewIf = (applies: boolean, view: string, title: Key): View[] => (applies ? [{ view, title }] : []);

export function tabsOf({ serverless, tenant, standalone, seesData }: Audience): Tab[] {
  const dataFirst = tenant || standalone;
  const status = serverless || tenant ? 'overview' : 'slots';
  const tabs: Tab[] = [
    { title: status, views: viewIf(!dataFirst, 'slots', status) },
    { title: 'data.title', views: viewIf(seesData, 'data', 'data.title') },
    { title: 'connect.title', views: viewIf(true, 'connect', 'connect.title') },
    {
      title: serverless ? 'restore' : 'backups',
      views: [...viewIf(serverless, 'restore', 'tableTab.pointInTime'), ...viewIf(serverless, 'branches', 'branches'), ...viewIf(true, 'backups', 'backups')],
    },
    { title: 'cli.title', views: viewIf(seesData, 'cli', 'cli.title') },
    { title: 'tableTab.monitoring', views: [...viewIf(dataFirst, 'slots', 'overview'), ...viewIf(true, 'load', 'load'), ...viewIf(true, 'usage', 'usage')] },
    {
      title: 'settings',
      views: [...viewIf(true, 'settings', 'tableTab.general'), ...viewIf(true, 'users', 'users'), ...viewIf(serverless && !standalone, 'scaling', 'scaling')],
    },
  ];
  return tabs.filter(({ views }) => views.length > 0);
}

/** The first view stands in for one that this table or session does not have. */
export function viewIn(tabs: Tab[], wanted: string): string {
  const views = tabs.flatMap((tab) => tab.views.map(({ view }) => view));
  return views.includes(wanted) ? wanted : views[0] ?? wanted;
}
