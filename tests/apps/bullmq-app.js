// A BullMQ producer and worker with default settings, connected to REDIS_URL.
// Runs one job for each number on standard input and prints its square. Exits on any error that BullMQ reports.
import process from 'node:process';
import { createInterface } from 'node:readline';
import { Queue, QueueEvents, Worker } from 'bullmq';

const options = { connection: { url: process.env.REDIS_URL } };
const queue = new Queue('squares', options);
const events = new QueueEvents('squares', options);
const worker = new Worker('squares', async (job) => job.data.number ** 2, options);
const clients = [worker, events, queue];

for (const client of clients) {
  client.on('error', (error) => {
    process.stderr.write(`${error.stack}\n`);
    process.exit(1);
  });
}
await Promise.all(clients.map((client) => client.waitUntilReady()));

for await (const line of createInterface({ input: process.stdin })) {
  const job = await queue.add('square', { number: Number(line) });
  process.stdout.write(`result ${await job.waitUntilFinished(events)}\n`);
}
await Promise.all(clients.map((client) => client.close()));
