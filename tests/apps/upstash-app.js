// The clients of the HTTP API. For each number on standard input, they store and publish its square, and spend one request of each limiter.
import assert from 'node:assert/strict';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { Ratelimit } from '@upstash/ratelimit';
import { Redis } from '@upstash/redis';
import { createClient } from '@vercel/kv';

const [url, token] = process.argv.slice(2);
const redis = new Redis({ url, token });
const kv = createClient({ url, token });
// With a timeout, the limiter would let a request pass while the table wakes.
const limiters = [Ratelimit.fixedWindow(2, '3650 d'), Ratelimit.slidingWindow(2, '3650 d'), Ratelimit.tokenBucket(1, '3650 d', 2)]
  .map((limiter, index) => new Ratelimit({ redis, limiter, prefix: `limit${index}`, timeout: 0, ephemeralCache: false }));

const subscriber = redis.subscribe('squares');
await new Promise((resolve) => subscriber.on('subscribe', resolve));
subscriber.on('message', ({ message }) => process.stdout.write(`result ${message.square}\n`));

let round = 0;
for await (const line of createInterface({ input: process.stdin })) {
  const value = { square: Number(line) ** 2, text: 'é\n"' };
  round++;
  await kv.hset('squares', { [line]: value });
  assert.deepEqual(await Promise.all([redis.hget('squares', line), redis.hlen('squares')]), [value, round]);
  assert.deepEqual(await kv.multi().incr('rounds').sadd('seen', line).exec(), [round, 1]);
  for await (const key of kv.scanIterator({ match: 'squ*' })) assert.equal(key, 'squares');
  for (const limiter of limiters) assert.equal((await limiter.limit('user')).success, round <= 2);
  if (round === 3) {
    await limiters[1].resetUsedTokens('user');
    assert.equal((await limiters[1].getRemaining('user')).remaining, 2);
  }
  await redis.publish('squares', value);
}
