/**
 * A made-up cluster that looks alive: nodes in three zones, tables with load, a move that goes on, a replica that lags. Times
 * and numbers follow from the clock that is passed in, so that two pictures of the same moment are equal.
 */
const ZONES = ['north-1', 'north-2', 'south-1'];
const GIB = 2 ** 30;

/** A number from 0 to 1 that belongs to these words; no chance, so that it is the same at every start. */
function noise(...words) {
  let hash = 2166136261;
  for (const character of words.join('/')) {
    hash = Math.imul(hash ^ character.charCodeAt(0), 16777619);
  }
  hash = Math.imul(hash ^ (hash >>> 15), 2246822507);
  return ((hash ^ (hash >>> 13)) >>> 0) / 2 ** 32;
}

/** More at day than at night, with ripples. */
export function busy(ms, seed) {
  const day = Math.sin(((ms / 3_600_000 - 9) / 24) * 2 * Math.PI);
  return 0.62 + 0.24 * day + 0.06 * Math.sin(ms / 97_000 + seed) + 0.08 * (noise(seed, Math.floor(ms / 10_000)) - 0.5);
}

export function makeCluster({ nodes: nodeCount, slots, startedMs }) {
  const iso = (agoSeconds) => new Date(startedMs - agoSeconds * 1000).toISOString();
  const nodes = Array.from({ length: nodeCount }, (_, i) => ({
    id: i + 1, host: `10.0.${i % 3}.${11 + Math.floor(i / 3)}`, clientPort: 9221, peerPort: 9222, adminPort: 9223,
    zone: ZONES[i % 3], state: 'alive', leaving: false, draining: false, softwareVersion: '0.1.0', storeId: `s${i + 1}`,
    registeredAt: iso(86400 * 30), startedAt: iso(86400 * (3 + (i % 5))), silentMs: 300, appliedVersion: 412, trouble: '',
    share: 0.55 + 0.45 * noise('share', i),
  }));
  if (nodeCount > 4) {
    nodes[4].state = 'suspect';
    nodes[4].silentMs = 3400;
  }
  const tables = [
    table(1, 'shop', slots, 3, 'majority', 0.55), table(2, 'sessions', 256, 2, '1', 0.3), table(3, 'carts', 128, 3, '1', 0.1),
    table(4, 'geo.places', 64, 1, '0', 0.03), table(5, 'metrics', 512, 2, '0', 0.02), table(0, 'default', 64, 1, '0', 0.0),
  ];

  function table(id, name, count, replicas, acks, share) {
    const pieces = Math.min(count, nodeCount * (count >= 1024 ? 2 : 1));
    const ranges = Array.from({ length: pieces }, (_, i) => {
      const from = Math.floor((i * count) / pieces);
      const to = Math.floor(((i + 1) * count) / pieces) - 1;
      const members = Array.from({ length: Math.min(replicas, nodeCount) }, (_, r) => ((i * 7 + r + id) % nodeCount) + 1);
      const range = { from, to, epoch: 1 + (i % 4), leader: members[0], replicas: members };
      if (replicas > 1) range.inStep = members.slice(1);
      return range;
    });
    if (id === 1 && nodeCount > 4) {
      ranges[1].replicas = [...ranges[1].replicas, ((ranges[1].replicas.at(-1) + 1) % nodeCount) + 1];
      ranges[1].learners = [ranges[1].replicas.at(-1)];
      for (const range of ranges) range.inStep = range.inStep?.filter((node) => node !== 5);
    }
    return {
      id, name, slots: count, state: 'ready', blocked: name === 'metrics', crossSlot: 'atomic', crossSlotShare: 0.02, replicas, acks,
      password: id !== 0, createdAt: iso(86400 * (id + 2)), version: 400 + id, share, ranges,
    };
  }

  const jobs = [
    job(41, 'move-slots', 'running', { table: 'shop', tableId: 1 }, 190,
      [['plan', 'plan the slot moves', 'done'], ['move', 'move the slots', 'running']],
      { controls: ['pause', 'cancel'], slots: { done: 12, total: 32 }, etaSeconds: 118 }),
    job(40, 'set-replication', 'done', { table: 'carts', tableId: 3 }, 4100,
      [['change', 'change the table', 'done'], ['reshape', 'add or remove replicas', 'done'], ['announce', 'notify all nodes', 'done']]),
    job(39, 'create-table', 'done', { table: 'carts', tableId: 3 }, 9300,
      [['reserve', 'reserve the name and id', 'done'], ['place', 'place slots on nodes', 'done'], ['confirm', 'wait for the leaders', 'done'], ['announce', 'notify all nodes', 'done']]),
    job(38, 'rebalance', 'cancelled', { tables: 'all tables' }, 22000, [['plan', 'plan the slot moves', 'done'], ['move', 'move the slots', 'pending']]),
    job(37, 'drop-table', 'done', { table: 'trial', tableId: 6 }, 40000, [['mark', 'mark for removal', 'done'], ['purge', 'delete the data on every node', 'done']]),
  ];

  function job(id, kind, status, about, agoSeconds, steps, more = {}) {
    const over = status === 'running' ? {} : { finishedAt: iso(agoSeconds - 9) };
    const done = steps.filter((step) => step[2] === 'done').length;
    return {
      id, kind, status, ...about, by: id % 2 ? 'ann' : 'ci', createdAt: iso(agoSeconds), ...over, error: '',
      waiting: status === 'running' ? 'waiting for node 7 to have the slots' : '', progress: `${done}/${steps.length}`,
      steps: steps.map(([name, text, state], i) => ({
        name, text, status: state,
        ...(state === 'pending' ? {} : { startedAt: iso(agoSeconds - i * 3) }),
        ...(state === 'done' ? { finishedAt: iso(agoSeconds - i * 3 - 3) } : {}),
      })),
      ...more,
    };
  }

  const occurrences = [
    ['alert-began', 'warning', 'replicas of table shop are behind their leaders: node 5 by 41 s', 240, {}],
    ['job-done', 'info', 'set replication carts is done', 4091, { table: 'carts', job: 40 }],
    ['node-back', 'info', 'node 2 is back after 6 min', 4840, { node: 2 }],
    ['failover', 'warning', 'node 2 was gone; its slots have other leaders after 2.1 s', 5203, { node: 2 }],
    ['node-dead', 'error', 'node 2 is dead: no heartbeat for 10 s', 5205, { node: 2 }],
    ['table-created', 'info', 'table carts is ready', 9290, { table: 'carts', job: 39 }],
    ['manager-leads', 'info', 'this manager became the leader', 86000, {}],
  ].map(([kind, severity, text, ago, about], i) => ({ id: 90 - i, at: iso(ago), kind, severity, text, ...about }));

  return { nodes, tables, jobs, occurrences, iso };
}

const LEAD = 92_000;

/** What nodes say of themselves at a moment. */
export function nodeNow(cluster, node, ms) {
  const load = busy(ms, node.id) * node.share;
  const led = sum(cluster.tables.flatMap((table) => table.ranges), (range) => (range.leader === node.id ? range.to - range.from + 1 : 0));
  const { share, ...plain } = node;
  return {
    ...plain, slots: led, keys: Math.round(41e6 * share), operations: Math.round(ms / 10),
    operationsPerSecond: Math.round(LEAD * load), latencyP50Us: Math.round(180 + 160 * load),
    latencyP99Us: Math.round(900 + 2600 * load * load), connections: Math.round(420 * share),
    memoryUsedBytes: (5 + 9 * share) * GIB, diskUsedBytes: (60 + 300 * share) * GIB, diskFreeBytes: (440 - 300 * share) * GIB,
  };
}

export function tableNow(cluster, table, ms) {
  const { ranges, share, ...plain } = table;
  const led = new Map();
  for (const range of ranges) led.set(range.leader, (led.get(range.leader) ?? 0) + range.to - range.from + 1);
  const total = sum(cluster.nodes, (node) => nodeNow(cluster, node, ms).operationsPerSecond);
  return {
    ...plain, operationsPerSecond: Math.round(total * share), keys: Math.round(1.9e8 * share), bytes: Math.round(1.4e12 * share),
    leaders: [...led].sort((a, b) => a[0] - b[0]).map(([node, slots]) => ({ node, slots })),
  };
}

export function historyOf(cluster, { from, to, points, node, table }) {
  const stepSeconds = Math.max(10, Math.ceil((to - from) / points / 1000));
  const times = Array.from({ length: Math.floor((to - from) / 1000 / stepSeconds) }, (_, i) => from + i * stepSeconds * 1000);
  const some = node ? cluster.nodes.filter((each) => each.id === node) : cluster.nodes;
  const share = table ? (cluster.tables.find((each) => each.name === table)?.share ?? 0) : 1;
  const at = times.map((ms) => some.map((each) => nodeNow(cluster, each, ms)));
  const total = (field) => at.map((all) => Math.round(share * sum(all, (each) => each[field])));
  const mean = (field) => at.map((all) => Math.round(sum(all, (each) => each[field]) / all.length));
  return {
    stepSeconds, from: new Date(from).toISOString(),
    series: {
      operations: total('operationsPerSecond'), p50: mean('latencyP50Us'), p99: mean('latencyP99Us'), memory: total('memoryUsedBytes'),
      disk: total('diskUsedBytes'), connections: total('connections'), keys: total('keys'),
    },
  };
}

export function sum(list, of) {
  return list.reduce((all, each) => all + of(each), 0);
}
