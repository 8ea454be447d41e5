// A job queue, a rate limiter and a JSON search, configured only by the variables that pika dev sets.
import assert from 'node:assert/strict';
import process from 'node:process';
import { Ratelimit } from '@upstash/ratelimit';
import { Redis } from '@upstash/redis';
import { Queue, QueueEvents, Worker } from 'bullmq';
import { createClient } from 'redis';

const options = { connection: { url: process.env.REDIS_URL } };
const queue = new Queue('squares', options);
const events = new QueueEvents('squares', options);
const worker = new Worker('squares', async (job) => job.data.number ** 2, options);
await events.waitUntilReady();
const job = await queue.add('square', { number: 7 });
assert.equal(await job.waitUntilFinished(events), 49);
await Promise.all([worker, events, queue].map((client) => client.close()));

const limiter = new Ratelimit({ redis: Redis.fromEnv(), limiter: Ratelimit.slidingWindow(2, '3650 d'), timeout: 0, ephemeralCache: false });
for (const allowed of [true, true, false]) assert.equal((await limiter.limit('ann')).success, allowed);

const client = await createClient({ url: process.env.REDIS_URL }).connect();
await client.ft.create('books', { '$.title': { type: 'TEXT', AS: 'title' }, '$.year': { type: 'NUMERIC', AS: 'year' } }, { ON: 'JSON', PREFIX: 'book:' });
await client.json.set('book:1', '$', { title: 'Small gods', year: 1992 });
await client.json.set('book:2', '$', { title: 'American gods', year: 2001 });
const found = await client.ft.search('books', '@title:gods @year:[2000 +inf]');
assert.deepEqual(found.documents.map((document) => document.id), ['book:2']);
await client.close();

process.stdout.write('queue, limiter and search work\n');
