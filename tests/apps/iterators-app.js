// The scan iterators of node-redis 4, which keep the cursor in a JavaScript number. Prints how many distinct elements each finds.
import process from 'node:process';
import { createClient } from 'redis4';

const client = await createClient({ url: process.env.REDIS_URL }).connect();
const names = Array.from({ length: 2000 }, (_, i) => `item:${i}`);
await client.mSet(names.map((name) => [name, '1']));
await client.hSet('hash', names.map((name) => [name, '1']));
await client.sAdd('set', names);
await client.zAdd('zset', names.map((value, score) => ({ value, score })));

const iterators = {
  keys: client.scanIterator({ MATCH: 'item:*' }),
  fields: client.hScanIterator('hash'),
  members: client.sScanIterator('set'),
  scored: client.zScanIterator('zset'),
};
for (const [label, iterator] of Object.entries(iterators)) {
  const found = new Set();
  for await (const element of iterator) {
    found.add(JSON.stringify(element));
  }
  process.stdout.write(`${label} ${found.size}\n`);
}
await client.quit();
