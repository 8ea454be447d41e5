// Prints the jobs per second that BullMQ completes at REDIS_URL. Arguments: milliseconds to run, and jobs in the backlog.
// Each job adds its successor, so the backlog stays constant.
import process from 'node:process';
import { setTimeout } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const [millis, backlog] = process.argv.slice(2).map(Number);
const connection = { url: process.env.REDIS_URL };
const queue = new Queue('bench', { connection, defaultJobOptions: { removeOnComplete: true } });
const add = async () => {
  await queue.add('job', { payload: 'x'.repeat(100) });
};
const fail = (error) => {
  process.stderr.write(`${error.stack}\n`);
  process.exit(1);
};

for (let waiting = await queue.getWaitingCount(); waiting < backlog; waiting++) {
  await add();
}
let completed = 0;
const worker = new Worker('bench', add, { connection, concurrency: 16 });
worker.on('completed', () => completed++).on('error', fail).on('failed', (job, error) => fail(error));
await worker.waitUntilReady();
await setTimeout(millis);
const rate = (1000 * completed) / millis;
await worker.close();
await queue.close();
process.stdout.write(`${rate}\n`);
