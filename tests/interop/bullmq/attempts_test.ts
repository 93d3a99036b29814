// The rules of an attempt (spec/jobs.md §7), for each consumer that can run one. Rule: all
// consumers give the same result, unless the cell quotes the guide that says otherwise.

import type { FelixClient, QueueHandle } from "@felix/client";
import { bullmqBackend } from "@felix/client/bullmq";
import { assert, assertEquals } from "@std/assert";
import { connectTo } from "../../support/dev_client.ts";
import { poll, sleep } from "../../support/poll.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { DevBroker } from "../../support/servers.ts";
import { bullmq, type Untyped } from "./library.ts";

// BullMQ leaves short timers running.
Deno.test.sanitizer({ ops: false, resources: false });

const LONG = { baseMs: 2 ** 32 - 1, maxMs: 2 ** 32 - 1 };
const LOCK_MS = 60_000;
/** Below the 15 seconds after which a parent looks at its children without a wake-up. */
const DEADLINE = { deadlineMs: 12_000 };

type Handler = (name: string | undefined, report: () => Promise<unknown>) => unknown;
/** Stops a consumer, and waits for its running job. */
type Stop = () => Promise<unknown>;
type Consumer = (client: FelixClient, queue: string, handler: Handler) => Stop;

const CONSUMERS: Record<string, Consumer> = {
  work(client, queue, handler) {
    const worker = client.queue(queue).work(
      (job) => handler(job.name, async () => await job.progress(1)),
      { visibilityMs: LOCK_MS, onError() {} },
    );
    return () => worker.stop();
  },
  claim(client, queue, handler) {
    let isStopped = false;
    const running = (async () => {
      while (!isStopped) {
        const [job] = await client.queue(queue).claim({ waitMs: 200, visibilityMs: LOCK_MS });
        if (job === undefined) continue;
        await Promise.try(handler, job.name, () => job.report({ progress: 1 }))
          .then((result) => job.complete(result), (error) => job.fail(error));
      }
    })();
    return () => {
      isStopped = true;
      return running;
    };
  },
  bullmq(client, queue, handler) {
    const run = async (job: Untyped) => await handler(job.name, () => job.updateProgress(1));
    const opts = { connection: {}, lockDuration: LOCK_MS };
    const worker = new bullmq.Worker(queue, run, opts, bullmqBackend(client, { timeoutMs: 2000 }));
    worker.on("error", () => {});
    return () => worker.close();
  },
};

/** One consumer on a queue of its own. */
class Cell implements AsyncDisposable {
  readonly queue: QueueHandle<unknown, unknown>;
  readonly parents: QueueHandle<unknown, unknown>;
  readonly resources = new AsyncDisposableStack();
  runs = 0;

  constructor(
    readonly broker: DevBroker,
    readonly client: FelixClient,
    readonly name: string,
    readonly consumer: Consumer,
  ) {
    this.queue = client.queue(name);
    this.parents = client.queue(`${name}-parents`);
  }

  start(handler: Handler): Stop {
    const stop = this.consumer(this.client, this.name, (...job) => {
      this.runs++;
      return handler(...job);
    });
    this.resources.defer(async () => void await stop());
    return stop;
  }

  /** Waits for the final state of a job. */
  endOf({ id }: { readonly id: string }, queue = this.queue): Promise<string | undefined> {
    return poll(async () => {
      const info = await queue.job(id).info();
      return ["completed", "dead", "cancelled"].find((state) => state === info?.state);
    }, DEADLINE);
  }

  async backsOffLong({ id }: { readonly id: string }): Promise<boolean> {
    this.start(fail);
    await poll(async () => (await this.queue.counts()).retrying === 1);
    return Number((await this.queue.job(id).info())?.dueAt) > Date.now() + 20_000;
  }

  /** Adds a parent, and waits until it is parked for its one child. */
  async addParent(): Promise<{ readonly id: string }> {
    await this.queue.configure({ attempts: 1 });
    this.resources.use(
      this.parents.work((job) => job.children("child", this.queue, [{}]), { onError() {} }),
    );
    const parent = await this.parents.add({});
    await poll(async () => (await parent.info())?.state === "parked");
    return parent;
  }

  addThroughBullmq(opts: object): Promise<{ readonly id: string }> {
    const queue = new bullmq.Queue(this.name, { connection: {} }, bullmqBackend(this.client));
    return queue.add("job", {}, opts).finally(() => queue.close());
  }

  async loseTwice(): Promise<void> {
    for (const _ of [1, 2]) {
      await poll(async () => (await this.queue.claim({ visibilityMs: 500 }))[0]);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.resources.disposeAsync();
  }
}

function fail(): never {
  throw new Error("failed");
}

interface Row {
  /** The member of `JobMeta` that the row covers. */
  readonly member?: string;
  readonly observe: (cell: Cell) => Promise<unknown>;
  readonly expected: unknown;
  /** By consumer, another result and the words of docs/bullmq.md that announce it. */
  readonly except?: Record<string, readonly [expected: unknown, quote: string]>;
}

const ROWS: Record<string, Row> = {
  "the handler gets the name": {
    member: "name",
    async observe(cell) {
      cell.start((name) => name);
      return await (await cell.queue.add({}, { name: "resize" })).result();
    },
    expected: "resize",
  },
  "only the replacing job runs": {
    member: "replace",
    async observe(cell) {
      const first = await cell.queue.add({}, { id: "a", delayMs: LOCK_MS, replace: true });
      await cell.queue.add({}, { id: "a", name: "second", delayMs: 1, replace: true });
      cell.start((name) => name);
      return [await first.result(), cell.runs];
    },
    expected: ["second", 1],
  },
  "a native job gets its attempts": {
    async observe(cell) {
      cell.start(fail);
      const job = await cell.queue.add({}, { attempts: 3, backoff: { baseMs: 1 } });
      return [await cell.endOf(job), cell.runs];
    },
    expected: ["dead", 3],
  },
  "a job of BullMQ gets its attempts": {
    member: "attempts",
    async observe(cell) {
      cell.start(fail);
      return [await cell.endOf(await cell.addThroughBullmq({ attempts: 2 })), cell.runs];
    },
    expected: ["dead", 2],
  },
  "the job's back-off goes before the queue's": {
    member: "backoff",
    async observe(cell) {
      await cell.queue.configure({ backoff: { baseMs: 1 } });
      return await cell.backsOffLong(await cell.queue.add({}, { backoff: LONG }));
    },
    expected: true,
  },
  "the queue's back-off goes before the default": {
    async observe(cell) {
      await cell.queue.configure({ backoff: LONG });
      return await cell.backsOffLong(await cell.queue.add({}));
    },
    expected: true,
  },
  "an attempt times out": {
    member: "timeoutMs",
    async observe(cell) {
      const hung = Promise.withResolvers<void>();
      cell.start(() => hung.promise);
      const job = await cell.queue.add({}, { attempts: 1, attemptTimeoutMs: 500 });
      return await cell.endOf(job).finally(hung.resolve);
    },
    expected: "dead",
  },
  "a job of BullMQ dies of two lost workers": {
    async observe(cell) {
      const job = await cell.addThroughBullmq({});
      await cell.loseTwice();
      cell.start(() => {});
      return [await cell.endOf(job), cell.runs];
    },
    expected: ["dead", 0],
  },
  "a native job outlives two lost workers": {
    async observe(cell) {
      const job = await cell.queue.add({});
      await cell.loseTwice();
      cell.start(() => {});
      return await cell.endOf(job);
    },
    expected: "completed",
    except: { bullmq: ["dead", "`maxStalledCount` applies to native jobs too"] },
  },
  "a completed child wakes its parent": {
    member: "parent",
    async observe(cell) {
      const parent = await cell.addParent();
      cell.start(() => {});
      return await cell.endOf(parent, cell.parents);
    },
    expected: "completed",
  },
  "a dead child wakes its parent": {
    async observe(cell) {
      const parent = await cell.addParent();
      cell.start(fail);
      return await cell.endOf(parent, cell.parents);
    },
    expected: "dead",
  },
  "an orphan is cancelled": {
    async observe(cell) {
      await cell.addParent();
      // Unlike `job.cancel`, the bare request leaves the children alone.
      const link = await (cell.parents as Untyped).link();
      await link.askFirst("deno.job_cancel", { offset: 0n });
      cell.start(() => {});
      return [await cell.endOf({ id: "0@0" }), cell.runs];
    },
    expected: ["cancelled", 0],
  },
  "an oversized result does not fail its job": {
    async observe(cell) {
      cell.start(() => "x".repeat(70_000));
      return [await cell.endOf(await cell.queue.add({})), cell.runs];
    },
    expected: ["completed", 1],
  },
  "a job outlasts an outage while its consumer stops": {
    async observe(cell) {
      const outage = Promise.withResolvers<void>();
      const job = await cell.queue.add({}, { attempts: 1 });
      const stop = cell.start((_, report) => outage.promise.then(report));
      await poll(() => cell.runs === 1);
      const stopped = stop();
      cell.broker.signal("SIGSTOP");
      outage.resolve();
      await sleep(3000);
      cell.broker.signal("SIGCONT");
      await stopped;
      return [await cell.endOf(job), cell.runs];
    },
    expected: ["completed", 1],
  },
};

const read = (path: string) => Deno.readTextFile(new URL(path, REPOSITORY_ROOT));

Deno.test("every member of JobMeta has a row, and the guide has every exception", async () => {
  const [meta] = /interface JobMeta \{[^]*?\n\}/.exec(await read("client/jobs/job_meta.ts"))!;
  const rows = Object.values(ROWS);
  const covered = rows.flatMap(({ member }) => member ?? []);
  assertEquals(covered.sort(), [...meta.match(/(?<=readonly )\w+/g)!].sort());
  const guide = (await read("docs/bullmq.md")).replaceAll("\n", " ");
  for (const [, quote] of rows.flatMap(({ except = {} }) => Object.values(except))) {
    assert(guide.includes(quote), quote);
  }
});

Deno.test("an attempt follows the same rules, whoever runs it", async (test) => {
  const rows = Object.entries(ROWS);
  const streams = rows.flatMap((_, at) => Object.keys(CONSUMERS).map((name) => `${name}-${at}`))
    .flatMap((name) => [name, `${name}-parents`]).map((name) => ({ name, durable: true }));
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  for (const [at, [rule, { observe, expected, except }]] of rows.entries()) {
    for (const [name, consumer] of Object.entries(CONSUMERS)) {
      await test.step(`${name}: ${rule}`, async () => {
        await using cell = new Cell(broker, client, `${name}-${at}`, consumer);
        assertEquals(await observe(cell), except?.[name]?.[0] ?? expected);
      });
    }
  }
});

Deno.test("a result follows BullMQ's rules, under which JSON may empty it", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const job = await client.queue("events").add(null);
  const stop = CONSUMERS["bullmq"]!(client, "events", () => ({ tags: new Set([1]), mean: NaN }));
  assertEquals(await job.result().finally(stop), { tags: {}, mean: null });
});
