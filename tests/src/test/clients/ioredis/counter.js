/**
 * Increments the key "ioredis", twenty commands at a time, until its input ends. Prints each error, and then
 * the number of replies and the longest wait in milliseconds.
 *
 * usage: node counter.js USER PASSWORD PORT, or with the ports of two Sentinels
 */
import { setTimeout as pause } from "node:timers/promises";
import { Redis } from "ioredis";

const [username, password, ...ports] = process.argv.slice(2);
const addresses = ports.map((port) => ({ host: "127.0.0.1", port: Number(port) }));
const where = addresses.length === 1 ? addresses[0] : { sentinels: addresses, name: "mymaster" };
const redis = new Redis({ ...where, username, password });
// Failed attempts to connect; a command's failure rejects its promise.
redis.on("error", () => {});

const input = { open: true };
process.stdin.on("end", () => { input.open = false; }).resume();
let replies = 0;
let longestMs = 0;
await redis.ping();
while (input.open) {
  const started = performance.now();
  await Promise.all(Array.from({ length: 20 },
    () => redis.incr("ioredis").then(() => replies++, (error) => console.log(`error: ${error}`))));
  longestMs = Math.max(longestMs, performance.now() - started);
  await pause(1);
}
console.log(replies, Math.round(longestMs));
redis.disconnect();
