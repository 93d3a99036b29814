// `deno task bench backlog [JOBS]`: the rates at which a backlog is added, worked off and drained,
// for jobs without ids and with ids.

import { connectTo } from "../../support/dev_client.ts";
import { poll } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { bulks } from "./job.ts";

const [JOBS = 100_000] = Deno.args.map(Number);

for (const hasIds of [false, true]) {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker, { transport: "tcp" });
  const queue = client.queue("events");
  let [added, handled] = [0, 0];
  const measure = async (what: string, run: () => Promise<unknown>) => {
    const startMs = performance.now();
    await run();
    const rate = Math.round(1000 * JOBS / (performance.now() - startMs));
    print(`${what}, ${hasIds ? "with" : "without"} ids: ${rate} jobs/s`);
  };
  const add = async () => {
    for (const bulk of bulks(0, JOBS)) {
      await queue.addMany(bulk.map((data) => ({ data, ...hasIds && { id: `job-${added++}` } })));
    }
  };
  await measure("add", add);
  await measure("work", async () => {
    await using _worker = queue.work(() => void handled++, { concurrency: 64 });
    await poll(() => handled >= JOBS, { everyMs: 10, deadlineMs: 600_000 });
  });
  await add();
  await measure("drain", () => queue.drain());
}
