// `onEnd` and the output of jobs on a real broker (spec/jobs.md §13, §14).

import type { JobHandle, OutputOptions } from "@felix/client";
import { AuthError, InvalidArgumentError, JobError } from "@felix/client/errors";
import { TimeoutError } from "@felix/client/errors";
import type { QueueLink } from "@felix/client/internal";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { AsyncResource } from "node:async_hooks";
import { z } from "zod";
import { connectTo, onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

const SOON = { backoff: { baseMs: 1 } };
const QUIET = { onError() {} };

/** Reads as a page does that reloads after every item. */
async function read(job: JobHandle, options: OutputOptions = {}) {
  const page = { chunks: [] as unknown[], discards: 0, end: "", after: options.after };
  for (let hasMore = true; hasMore && page.end === "";) {
    hasMore = false;
    for await (const item of job.output({ ...options, after: page.after })) {
      if (item.type === "chunk") page.chunks.push(item.data);
      else if (item.type === "end") page.end = item.state;
      else {
        page.chunks.length = item.keep;
        page.discards++;
      }
      page.after = item.cursor;
      hasMore = true;
      break;
    }
  }
  return page;
}

const shown = async (job: JobHandle, options?: OutputOptions) => {
  const { chunks, end } = await read(job, options);
  return `${chunks} ${end}`.trim();
};

testsOnOneBroker("the output of jobs", { durable: true }, {
  "a reader ends with the chunks of the attempts that counted": onQueue(async (queue) => {
    const job = await queue.add(0, { delayMs: 50 });
    const reading = read(queue.job(job.id));
    await using _ = queue.work(async (job) => {
      job.output.write("hello");
      await job.step("plan", async ({ attempt }) => {
        await job.output.pipe(["plan", attempt]);
        if (attempt === 1) throw new Error("reset");
      }, SOON);
      await job.sleep("park", 10);
      await job.step("primary", () => {
        job.output.write("half");
        throw new Error("overloaded");
      }, { attempts: 1 }).catch(() => job.step("fallback", () => job.output.pipe(["whole"])));
      await job.sleep("again", 10);
      job.output.write("bye");
    });
    const { chunks, discards, end } = await reading;
    assertEquals([chunks, discards, end], [["hello", "plan", 2, "whole", "bye"], 2, "completed"]);
  }),

  "chunks from a listener belong to the running step": onQueue(async (queue) => {
    // A shared socket, or Deno's child process, calls its listeners outside of the step's context.
    const source = new AsyncResource("source");
    await using _ = queue.work(async (job) => {
      const { promise: started, resolve: start } = Promise.withResolvers<void>();
      const { promise: greeted, resolve: greet } = Promise.withResolvers<void>();
      const building = job.step("build", async ({ attempt }) => {
        start();
        await greeted;
        source.runInAsyncScope(() => job.output.write(`line ${attempt}`));
        if (attempt === 1) throw new Error("reset");
      }, SOON);
      await job.step("beside", () => started);
      job.output.write("hello");
      greet();
      await building;
      await job.sleep("park", 200);
    });
    assertEquals(await shown(await queue.add(0)), "hello,line 2 completed");
  }),

  "a rerun leaves the chunks in the order of one run": onQueue(async (queue) => {
    let topic = "cats";
    await using _ = queue.work(async (job) => {
      await job.step("outer", async () => {
        job.output.write(`about ${topic}`);
        await job.step("stored", () => job.step("inner", () => job.output.write("facts")));
      });
      await job.step("summary", () => job.output.pipe(["so", topic]));
      job.output.write("bye");
      if (topic === "cats") throw new Error("wrong topic");
    }, QUIET);
    const job = await queue.add(0, { attempts: 1 });
    assertEquals(await shown(job), "about cats,facts,so,cats,bye dead");
    topic = "dogs";
    await job.retry({ rerun: ["outer", "summary"] });
    assertEquals(await shown(job), "about dogs,facts,so,dogs,bye completed");
  }),

  "a job completes although its output has no room for the sort": onQueue(async (queue) => {
    await using _ = queue.work(async (job) => {
      job.output.write(`attempt ${job.attempts}`);
      await job.step("large", () => job.output.write("x".repeat(1_500_000)));
      if (job.attempts === 1) throw new Error("reset");
      return "done";
    }, QUIET);
    const job = await queue.add(0, { attempts: 2, backoff: { baseMs: 1 } });
    assertEquals(await job.result(), "done");
    assertEquals((await read(job)).chunks.length, 2);
  }),

  "a replay keeps the interleaved chunks of parallel steps": onQueue(async (queue) => {
    await using _ = queue.work(async (job) => {
      const { promise: written, resolve } = Promise.withResolvers<void>();
      await Promise.all([
        job.step("long", async () => {
          job.output.write(1);
          await written;
          job.output.write(4);
        }),
        job.step("short", () => job.output.write(2)).then(() => resolve(job.output.write(3))),
      ]);
      await job.sleep("park", 200);
    });
    const { chunks, discards } = await read(await queue.add(0));
    assertEquals([chunks, discards], [[1, 2, 3, 4], 0]);
  }),

  "a cancel ends a stalled pipe and its readers, and keeps the chunks": onQueue(async (queue) => {
    let thrown: unknown;
    await using _ = queue.work((job) =>
      job.step("answer", async () => {
        const stalls = new ReadableStream({ start: (source) => source.enqueue("one") });
        await job.output.pipe(stalls).catch((error) => Promise.reject(thrown = error));
      })
    );
    const job = await queue.add(0);
    const reading = shown(job);
    await poll(async () => await shown(job, { follow: false }) === "one");
    await job.cancel({ force: true });
    assertEquals([await reading, await shown(job)], ["one cancelled", "one cancelled"]);
    assert(await poll(() => thrown) instanceof JobError);
  }),

  "a step's timeout ends its pipe": onQueue(async (queue) => {
    let ends = 0;
    await using _ = queue.work((job) =>
      job.step("answer", ({ attempt }) => {
        const source = attempt === 1 ? new ReadableStream() : ["second"];
        return job.output.pipe(source).finally(() => ends++);
      }, { ...SOON, timeoutMs: 300 })
    );
    assertEquals([await shown(await queue.add(0)), ends], ["second completed", 2]);
  }),

  "a restart, and a new job of the id, discard what a reader has": onQueue(async (queue) => {
    await using _ = queue.work(async (job) => {
      await job.step("write", () => job.output.write(job.data));
      if (job.data === "first" && await job.waitFor("go")) await job.restart("second");
    });
    const job = await queue.add("first", { id: "chat", dedupeMs: 0 });
    const { after } = await poll(async () => {
      const page = await read(job, { follow: false });
      return page.chunks.length > 0 && page;
    });
    await job.send("go", true);
    await job.result();
    const resumed = await read(job, { after });
    assertEquals([resumed.chunks, resumed.discards], [["second"], 1]);
    await queue.add("a longer third", { id: "chat" });
    const next = await read(queue.job("chat"), { after: resumed.after });
    assertEquals([next.chunks, next.discards], [["a longer third"], 1]);
  }),

  "a pipe reads no faster than the broker stores, up to the limit": onQueue(async (queue) => {
    const chunk = "x".repeat(100_000);
    let behind = 0;
    await using _ = queue.work((job) =>
      job.output.pipe(async function* () {
        for (let count = 0;; count++) {
          if (count === 10) {
            behind = count - (await read(queue.job(job.id), { follow: false })).chunks.length;
          }
          yield chunk;
        }
      }()), QUIET);
    const job = await queue.add(0);
    await assertRejects(() => job.result(), JobError, "4 MiB of output");
    assert(behind <= 3, `${behind}`);
    assertEquals([(await job.info())!.attempts, (await Array.fromAsync(job.output())).length], [
      1,
      42,
    ]);
  }),

  "jobs of a batch, and claims, have output too": onQueue(async (queue) => {
    const job = await queue.add(0, SOON);
    const [first] = await queue.claim();
    await first!.writeOutput(["a", "b"], { from: 0 });
    await first!.writeOutput(["a", "b"], { from: 0 });
    await assertRejects(() => first!.writeOutput(["d"], { from: 3 }), InvalidArgumentError);
    await queue.claimed(first!.receipt).writeOutput(["c"], { from: 2 });
    assertEquals((await read(job, { follow: false })).discards, 0);
    assertEquals(await shown(job, { follow: false }), "a,b,c");
    await first!.fail("no");
    await using _ = queue.workBatch((jobs) => jobs.forEach(({ output }) => output.write("a")));
    assertEquals(await shown(job), "a completed");
    await assertRejects(() => first!.writeOutput(["e"], { from: 1 }), Error, "claim has ended");
  }),

  "wrong arguments, unknown jobs and a signal end a reader": onQueue(async (queue) => {
    await assertRejects(() => shown(queue.job("none")), JobError, "unknown");
    const delayed = await queue.add(0, { delayMs: 3_600_000 });
    await assertRejects(() => shown(delayed, { after: "7" }), InvalidArgumentError);
    const stop = new AbortController();
    const stopped = shown(await queue.add(0), { signal: stop.signal });
    const cancelled = shown(delayed);
    assertEquals(await shown(delayed, { follow: false }), "");
    await delayed.cancel();
    stop.abort(new RangeError("enough"));
    await assertRejects(() => stopped, RangeError, "enough");
    assertEquals(await cancelled, "cancelled");
  }),

  "a token for a key reads the output of its jobs, and no other": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const as = async (permission: string) => {
      const token = await broker.mintToken([permission.replace("QUEUE", `t1/${namespace}/events`)]);
      return await connectTo(broker, { namespace, token });
    };
    const queue = client.queue("events");
    await using _ = queue.work((job) => job.output.write(job.data));
    await using ada = await as("stream.read:stream:QUEUE/ada");
    await using producer = await as("stream.publish:stream:QUEUE");
    const own = await queue.add("own", { key: "ada", id: "own", delayMs: 200 });
    assertEquals(await shown(ada.queue("events").job("own")), "own completed");
    for (const options of [{ key: "bob" }, { key: "adam", id: "b", delayMs: 9e6 }, {}]) {
      const { id } = await queue.add("other", options);
      await assertRejects(() => shown(ada.queue("events").job(id)), JobError, "unknown");
    }
    await assertRejects(() => ada.queue("events").job(own.id).info(), AuthError);
    await assertRejects(() => shown(producer.queue("events").job(own.id)), AuthError);
    const link = await (ada.queue("events") as never as { link(): Promise<QueueLink> }).link();
    const lists = { offsets: [0n, 1n], positions: [0, 0], hashes: [0, 0], wait_ms: 0 };
    const { parts } = await link.ask(0, "deno.output_read", lists, {});
    assertEquals(parts, [{ index: 1, data: new Uint8Array(0), state: "unknown" }]);
  },
});

testsOnOneBroker("onEnd", { durable: true }, {
  "each ending gets one run, with steps, attempts and keys of its own": onQueue(async (queue) => {
    const ends: string[] = [];
    const keys = new Set<string>();
    let isFixed = false;
    let bills = 0;
    await queue.configure({ backoff: { baseMs: 1 } });
    await using _ = queue.work(async (job) => {
      if (job.data === "parks") await job.waitFor("never");
      if (job.data === "restarts") await job.restart("restarted");
      if (job.data === "throws" && !isFixed) throw new Error("refused");
      return 7;
    }, {
      ...QUIET,
      async onEnd(job, { state, result, error }) {
        if (job.data === "throws") {
          keys.add(await job.idempotencyKey("bill"));
          await job.step("bill", () => bills++);
          if (job.attempts === 1 && !isFixed) throw new Error("no mail");
        }
        ends.push(`${job.data} ${state} ${result ?? error}`);
      },
    });
    const next = async (count: number) => {
      await poll(() => ends.length >= count);
      return ends.splice(0).sort();
    };
    const throws = await queue.add("throws", { attempts: 1, attemptTimeoutMs: 1000 });
    const parks = await queue.add("parks");
    await queue.add("restarts");
    await poll(async () => (await parks.info())!.state === "parked");
    await parks.cancel();
    assertEquals(await next(3), [
      "parks cancelled undefined",
      "restarted completed 7",
      "throws dead Error: refused",
    ]);
    assertEquals([bills, keys.size], [1, 1]);
    isFixed = true;
    await throws.retry();
    assertEquals([await next(1), bills, keys.size], [["throws completed 7"], 2, 2]);
  }),

  "a retry waits for onEnd until its timeout, and says why": onQueue(async (queue, client) => {
    assertEquals(await queue.claim({ ended: true, waitMs: 0 }), []);
    const job = await queue.add(0);
    await (await queue.claim())[0]!.fail("no", { retry: false });
    await assertRejects(() => job.retry({ timeoutMs: 1500 }), TimeoutError, "onEnd");
    assertEquals(await queue.retryDead(), 0);
    assertEquals((await client.queue("events", { group: "workers.end" }).counts()).waiting, 1);
    const retried = job.retry();
    const [run] = await queue.claim({ ended: true });
    assertEquals([run!.id, run!.ending!.state, run!.ending!.error], [job.id, "dead", "no"]);
    await queue.claimed(run!.receipt).complete();
    assertEquals(await retried, true);
  }),

  "a run follows a job that has expired, or died of its schema": onQueue(async (queue, client) => {
    const schema = z.object({ at: z.coerce.date() });
    const ends: unknown[] = [];
    await queue.claim({ ended: true, waitMs: 0 });
    await queue.add({ at: 0 }, { expiresInMs: 1 });
    await queue.add("wrong");
    await using _ = client.queue("events", { schema }).work(() => {}, {
      ...QUIET,
      onEnd: ({ data }, { state }) => ends.push([state, data]),
    });
    await poll(() => ends.length === 2);
    assertEquals(ends.sort(), [["cancelled", { at: new Date(0) }], ["dead", "wrong"]]);
  }),

  "a run that dies can be retried in its group": onQueue(async (queue, client) => {
    using warnings = captureWarnings(DEAD);
    const finals = client.queue("events", { group: "workers.end" });
    const errors: unknown[] = [];
    await queue.claim({ ended: true, waitMs: 0 });
    await finals.configure({ attempts: 1 });
    await using _ = queue.work(() => 1, {
      onEnd(job) {
        if (errors.push(0) === 1) (job as never as { output: unknown }).output;
      },
    });
    const { id } = await queue.add(0);
    await assertRejects(() => finals.job(id).result(), JobError, "onEnd cannot write output");
    await poll(() => warnings.texts.length === 1);
    await finals.job(id).retry();
    await finals.job(id).result();
    assertEquals(errors.length, 2);
  }),

  "a final run is delayed until its job ends, and cannot be added": onQueue(
    async (queue, client) => {
      await using _ = queue.work((job) => job.waitFor("go"), { onEnd() {} });
      const job = await queue.add(0);
      await poll(async () => (await job.info())!.state === "parked");
      const finals = client.queue("events", { group: "workers.end" });
      assertEquals((await finals.job(job.id).info())!.state, "delayed");
      await assertRejects(() => finals.add(1), Error, "add the job to workers");
      await job.send("go", 1);
      await finals.job(job.id).result();
    },
  ),

  "both workers stop together, also if one's group is deleted": onQueue(async (queue, client) => {
    let ends = 0;
    const worker = queue.work(() => {}, { onEnd: () => ends++ });
    await queue.add(0);
    await poll(() => ends === 1);
    await client.group("events", "workers.end").delete();
    await assertRejects(() => worker.done, Error, "deleted");
    const job = await queue.add(0);
    assertEquals((await queue.claim())[0]!.id, job.id);
  }),

  "a permission on a group covers its final runs, and no namesake": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const permissions = ["workers", "other"]
      .map((group) => `group.consume:group:t1/${namespace}/events/${group}`);
    const token = await broker.mintToken(permissions);
    await using limited = await connectTo(broker, { namespace, token });
    await client.queue("events").add(0);
    await client.group("events", "other.end").seek("earliest");
    let ends = 0;
    await using _ = limited.queue("events").work(() => {}, { onEnd: () => ends++ });
    await poll(() => ends === 1);
    assertEquals((await limited.queues()).map(({ group }) => group), ["workers", "workers.end"]);
    const namesake = limited.queue("events", { group: "other.end" });
    await assertRejects(() => namesake.claim({ waitMs: 0 }), AuthError);
    await assertRejects(() => namesake.counts(), AuthError);
  },
});
