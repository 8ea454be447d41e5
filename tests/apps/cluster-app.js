// ioredis configured for Redis Cluster: discovery, keys in many hash slots, a transaction and pub/sub.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import process from 'node:process';
import { URL } from 'node:url';
import { Cluster } from 'ioredis';

const { hostname: host, port, username, password } = new URL(process.env.REDIS_URL);
const cluster = new Cluster([{ host, port }], { redisOptions: { username, password } });

const keys = Array.from({ length: 100 }, (_, i) => `key:${i}`);
await Promise.all(keys.map((key) => cluster.set(key, key)));
assert.deepEqual(await Promise.all(keys.map((key) => cluster.get(key))), keys);
assert.deepEqual(await cluster.multi().incr('n').incr('n').exec(), [[null, 1], [null, 2]]);

const perMaster = await Promise.all(cluster.nodes('master').map((node) => node.keys('key:*')));
assert.deepEqual(perMaster.flat().sort(), keys.sort());

await cluster.subscribe('news');
const message = once(cluster, 'message');
await cluster.publish('news', 'hello');
assert.deepEqual(await message, ['news', 'hello']);
cluster.disconnect();
