// `deno task bench timer-burst [JOBS]`: delayed jobs that are all due at once, and too many to be
// delivered before the broker has to update its journal. Prints the rate of each second.

import { connectTo } from "../../support/dev_client.ts";
import { poll } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { bulks } from "./job.ts";

const [JOBS = 400_000] = Deno.args.map(Number);
/** When all jobs become due: late enough to add them all first, even at a low rate. */
const dueMs = Date.now() + 3000 + JOBS / 15;

await using broker = await DevBroker.start({ durable: true });
await using client = await connectTo(broker, { transport: "tcp" });
const queue = client.queue("events");
for (const bulk of bulks(0, JOBS)) await queue.addMany(bulk.map((data) => ({ data, at: dueMs })));
if (Date.now() > dueMs) throw new RangeError("jobs came due while they were added");

const perSecond: number[] = [];
let [handled, lastMs] = [0, 0];
await using _worker = queue.work(() => {
  lastMs = Date.now() - dueMs;
  const second = Math.floor(lastMs / 1000);
  perSecond[second] = (perSecond[second] ?? 0) + 1;
  handled++;
}, { concurrency: 64 });
await poll(() => handled >= JOBS, { everyMs: 200, deadlineMs: 600_000 });
print(
  `${JOBS} jobs in ${(lastMs / 1000).toFixed(1)} s: ${Math.round(1000 * JOBS / lastMs)} jobs/s`,
);
print(`each second: ${Array.from(perSecond, (count = 0) => count).join(" ")}`);
