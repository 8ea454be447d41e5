/** The raft groups of classic tables, and the replica field of such a table. */
import type { RaftGroup, RaftMember } from '../api/elastic';
import { cluster } from '../api/manager';
import type { Tone } from '../derive/health';
import { useAsked } from '../live/asked';
import { say, t } from '../words/words';
import { Badge, Card, Select } from './parts';
import { Link, to } from './route';
import { Rows } from './rows';
import { ErrorNotice, NodeLink } from './serverless';

const REFRESH_MS = 2000;
const TONES: Record<RaftGroup['state'], Tone> = { healthy: 'good', degraded: 'warning', unavailable: 'error' };

/** Shows nothing in a cluster without raft tables. `only` limits it to these group ids. */
export function RaftGroups({ only }: { only?: (number | undefined)[] }) {
  const groups = useAsked(cluster.raftGroups, [], REFRESH_MS).value?.filter((group) => !only || only.includes(group.id)) ?? [];
  return groups.length === 0 ? null : <div class="columns even">{groups.map((group) => <Group key={group.id} group={group} />)}</div>;
}

function Group({ group }: { group: RaftGroup }) {
  const title = t('raft.group', { id: group.id });
  const more = group.tableCount - group.tables.length;
  return (
    <Card title={title} aside={<Badge tone={TONES[group.state]}>{t(`walState.${group.state}`)}</Badge>} class="stack">
      <p class="hint">
        {t('raft.summary', { term: group.term, index: group.commitIndex, slots: group.slots })}
        {group.tables.map((table) => <span key={table}> · <Link to={to.table(table)}>{table}</Link></span>)}
        {more > 0 && ` +${say.whole(more)}`}
      </p>
      {group.members.map(({ node, error = '' }) => <ErrorNotice key={node} subject={t('node.name', { id: node })} error={error} />)}
      <Rows label={title} items={group.members} keyOf={(member) => member.node} columns={[
        { title: t('node'), cell: (member) => <NodeLink id={member.node} /> },
        { title: t('role'), width: '7rem', cell: (member) => <Badge tone={toneOf(member)}>{t(`raftRole.${member.role}`)}</Badge> },
        { title: t('raft.term'), right: true, cell: (member) => say.whole(member.term || undefined) },
        { title: t('raft.lag'), right: true, width: '6rem', cell: (member) => say.whole(member.lag) },
      ]} />
    </Card>
  );
}

function toneOf({ role, inSync }: RaftMember): Tone {
  if (role === 'follower') return inSync ? 'quiet' : 'warning';
  return role === 'leader' ? 'good' : 'error';
}

export function RaftReplicas({ value, onChange }: { value: string; onChange: (value: string) => void }) {
  return (
    <Select label={t('replicas')} value={value} onChange={onChange} hint={t('raft.replicasHint')}
      choices={[3, 5].map((count) => ({ value: String(count), text: t('replicas.count', { count }) }))} />
  );
}
