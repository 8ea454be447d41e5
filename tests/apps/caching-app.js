// Client-side caching in node-redis. Caches the key "price" at the start and for each input line, and prints every invalidation.
import process from 'node:process';
import { createInterface } from 'node:readline';
import { BasicClientSideCache, createClient } from 'redis';

const cache = new BasicClientSideCache();
const client = await createClient({ url: process.env.REDIS_URL, RESP: 3, clientSideCache: cache }).connect();
cache.on('invalidate', (key) => process.stdout.write(`invalidated ${key}\n`));

async function readFromCache() {
  const hits = cache.stats().hitCount;
  let price;
  while (cache.stats().hitCount === hits) {
    price = await client.get('price');
  }
  process.stdout.write(`cached ${price}\n`);
}

await readFromCache();
createInterface({ input: process.stdin }).on('line', readFromCache).on('close', () => client.destroy());
