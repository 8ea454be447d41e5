import { describe, expect, it } from 'vitest';
import type { NodeRole } from '../main/console/api/serverless';
import type { Cluster, Node, NodeState } from '../main/console/api/types';
import { verdictOf } from '../main/console/derive/health';
import { hasRole, isSuspendAfter, totalLag } from '../main/console/derive/serverless';
import { NOTHING_YET, tell } from '../main/console/live/picture';

const CLUSTER: Cluster = {
  clusterId: 'c', createdAt: '', softwareVersion: '1', topologyVersion: 1, tables: 1, slots: 1, runningJobs: 0,
  nodes: { alive: 1, suspect: 0, dead: 0, behind: 0 },
};

function node(id: number, role: NodeRole, state: NodeState = 'alive'): Node {
  return {
    id, roles: [role], state, host: 'h', clientPort: 1, peerPort: 2, adminPort: 3, zone: '', leaving: false, softwareVersion: '1',
    registeredAt: '', slots: 0, silentMs: 0, appliedVersion: 1,
  };
}

const toneWith = (other: Node) => verdictOf({ ...NOTHING_YET, cluster: CLUSTER, nodes: [node(1, 'data'), other] }).tone;

describe('an idle time', () => {
  it.each(['500ms', '30s', '5m', '2H', '1d', 'never'])('may be %j', (text) => expect(isSuspendAfter(text)).toBe(true));
  it.each(['', '0', '0s', '30', '-1s', '1.5m', '5min', 'never!'])('may not be %j', (text) => expect(isSuspendAfter(text)).toBe(false));
});

describe('pool churn', () => {
  it('leaves no removed node behind, even one that came and went between two frames', () => {
    const after = tell({ ...NOTHING_YET, nodes: [node(1, 'data'), node(2, 'compute')] }, [
      { event: 'node-gone', data: { id: 2 } },
      { event: 'node', data: node(3, 'compute') },
      { event: 'node-gone', data: { id: 3 } },
      { event: 'node', data: node(4, 'compute') },
    ]);
    expect(after.nodes.map(({ id }) => id)).toEqual([1, 4]);
  });

  it('does not make the cluster unhealthy, unlike a dead WAL server', () => {
    expect(toneWith(node(2, 'compute', 'suspect'))).toBe('good');
    expect(toneWith(node(2, 'compute', 'dead'))).toBe('good');
    expect(toneWith(node(2, 'wal', 'dead'))).toBe('error');
  });
});

it('a node without reported roles is a data node', () => {
  expect([hasRole({}, 'data'), hasRole({}, 'compute'), hasRole(node(1, 'gateway'), 'data')]).toEqual([true, false, false]);
});

it('the total upload lag sums the bytes and takes the greatest age', () => {
  expect(totalLag([{ uploadLagBytes: 5, uploadLagMs: 900 }, { uploadLagBytes: 7, uploadLagMs: 40 }])).toEqual({ uploadLagBytes: 12, uploadLagMs: 900 });
  expect(totalLag([])).toEqual({ uploadLagBytes: 0, uploadLagMs: 0 });
});
