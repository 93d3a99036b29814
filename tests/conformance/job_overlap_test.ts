// Jobs with `overlap: "wait"` (spec/jobs.md §3).

import { InvalidArgumentError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll, sleep } from "../support/poll.ts";

const WAIT = { id: "doc", overlap: "wait" } as const;

testsOnOneBroker("job overlap", { durable: true }, {
  "the changes during a run become one more run, after it": onQueue(async (queue) => {
    const ran: unknown[] = [];
    const first = Promise.withResolvers<void>();
    await using _worker = queue.work(async ({ data }) => {
      if (ran.push(data) === 1) await first.promise;
      return data;
    });
    const running = await queue.add(1, WAIT);
    await poll(async () => (await running.info())!.state === "active");
    const replaced = await queue.add(2, WAIT);
    const last = await queue.add(3, WAIT);
    assertEquals(await last.promote(), true);
    await sleep(300);
    const { state, waitsFor } = (await last.info())!;
    const awaited = (await queue.job(waitsFor!).info())!;
    assertEquals([ran, state, awaited.state, awaited.data], [[1], "delayed", "active", 1]);
    first.resolve();
    assertEquals([await running.result(), await replaced.result(), ran], [1, 3, [1, 3]]);
    assertEquals((await last.info())!.waitsFor, undefined);
  }),

  "replace waits for the previous job, unless it allows overlap": onQueue(async (queue) => {
    for (const [id, more] of [["waits", {}], ["overlaps", { overlap: "allow" }]] as const) {
      await queue.add(1, { id });
      await queue.add(2, { id, replace: true, delayMs: 0, ...more });
    }
    await poll(async () => (await queue.job("overlaps").info())!.state === "waiting");
    const { state, waitsFor } = (await queue.job("waits").info())!;
    assertEquals([state, (await queue.job(waitsFor!).info())!.data], ["delayed", 1]);
  }),

  "a handle follows only the replacements of its own delayed job": onQueue(async (queue) => {
    const add = (data: string, delayMs = 600_000) =>
      queue.add(data, { id: "doc", replace: true, delayMs });
    await using _worker = queue.work(({ data }) => data);
    const chain = [await add("first"), await add("second"), await add("third", 1)];
    await poll(async () => (await queue.job("doc").info())!.state === "completed");
    const cancelled = [await add("fourth"), await add("fifth")];
    await queue.job("doc").cancel();
    const next = await add("sixth");
    for (const job of chain) {
      assertEquals([await job.cancel(), await job.result({ timeoutMs: 5000 })], [false, "third"]);
    }
    for (const job of cancelled) {
      assertEquals([await job.send("a", 1), (await job.info())!.state], ["late", "cancelled"]);
      await job.cancel();
    }
    assertEquals((await next.info())!.state, "delayed");
  }),

  "options that contradict the wait are refused": onQueue(async (queue) => {
    const refused = [
      [{ id: "doc", overlap: "skip" }, '"allow" or "wait"'],
      [{ overlap: "wait" }, "needs an id"],
      [{ ...WAIT, replace: false }, "always replaces"],
    ] as const;
    for (const [options, advice] of refused) {
      await assertRejects(() => queue.add(1, options as never), InvalidArgumentError, advice);
    }
    await queue.add(1, { overlap: "allow" });
    assertEquals((await queue.counts()).waiting, 1);
  }),
});
