// `work`, `claim` and HTTP claims treat attempts, timeouts and back-off alike (spec/jobs.md §7).

import { connect, type JobFields, type QueueHandle, type QueueSettings } from "@felix/client";
import { assertEquals } from "@std/assert";
import { poll } from "../support/poll.ts";
import { apiOf, startBroker } from "./api.ts";

/** So long that a random delay below it outlasts the test. */
const LONG = { baseMs: 2 ** 32 - 1 };
const BRIEF = { baseMs: 1, maxMs: 1 };
const [FAILED, TIMED_OUT] = ["Error: no", "TimeoutError: the job timed out"];

interface Row {
  readonly job: JobFields;
  readonly queue: Partial<QueueSettings>;
  /** The job's state and attempts at the end, and the error of each attempt. */
  readonly expected: [state: string, attempts: number, error: string];
}

/** A job with a timeout is never settled. Any other fails. */
const ROWS: Record<string, Row> = {
  "default attempts": { job: {}, queue: { backoff: BRIEF }, expected: ["dead", 5, FAILED] },
  "the queue's attempts": {
    job: {},
    queue: { attempts: 2, backoff: BRIEF },
    expected: ["dead", 2, FAILED],
  },
  "the job's attempts and back-off come first": {
    job: { attempts: 3, backoff: BRIEF },
    queue: { attempts: 2, backoff: LONG },
    expected: ["dead", 3, FAILED],
  },
  "the queue's back-off": { job: {}, queue: { backoff: LONG }, expected: ["retrying", 1, FAILED] },
  "timeouts use attempts": {
    job: { attempts: 2, attemptTimeoutMs: 300 },
    queue: { backoff: BRIEF },
    expected: ["dead", 2, TIMED_OUT],
  },
  "the job's back-off follows a timeout": {
    job: { attemptTimeoutMs: 300, backoff: LONG },
    queue: { backoff: BRIEF },
    expected: ["retrying", 1, TIMED_OUT],
  },
  "the queue's back-off follows a timeout": {
    job: { attemptTimeoutMs: 300 },
    queue: { backoff: LONG },
    expected: ["retrying", 1, TIMED_OUT],
  },
};

Deno.test("every kind of consumer treats attempts, timeouts and back-off alike", async (test) => {
  const names = ["work", "claim", "http"] as const;
  const streams = Object.keys(ROWS).flatMap((_, row) =>
    names.map((name) => ({ name: `${name}-${row}`, shards: 1, durable: true }))
  );
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  await using broker = await startBroker({ catalog });
  const [api, { tenant, token, caFile }] = [apiOf(broker), broker];
  await using client = await connect({ addresses: broker.broker, tenant, token, tls: { caFile } });

  /** Each takes one job if there is one, and fails it unless it `hangs`. */
  const takers = {
    work: () => Promise.resolve(),
    async claim(queue: QueueHandle, hangs: boolean) {
      const [job] = await queue.claim({ waitMs: 0 });
      if (!hangs) await job?.fail(new Error("no"));
    },
    async http({ name }: QueueHandle, hangs: boolean) {
      const [job] = (await api(`POST queues/${name}/claims`, { waitMs: 0 })).json;
      if (job === undefined || hangs) return;
      await api(`POST queues/${name}/claims/${job.receipt}/fail`, { error: FAILED });
    },
  };

  for (const [index, [title, row]] of Object.entries(ROWS).entries()) {
    const [hangs, [state, attempts, error]] = ["attemptTimeoutMs" in row.job, row.expected];
    const run = async (name: typeof names[number]) => {
      const queue = client.queue(`${name}-${index}`);
      await queue.configure(row.queue);
      const job = await queue.add(null, row.job);
      const handler = () => hangs ? new Promise(() => {}) : Promise.reject(new Error("no"));
      await using _worker = name === "work" ? queue.work(handler, { drainMs: 0 }) : null;
      const info = await poll(async () => {
        await takers[name](queue, hangs);
        const info = (await job.info())!;
        return [state, "dead"].includes(info.state) && info;
      });
      const errors = [...info.errors!.map(({ message }) => message), info.error!];
      return [name, info.state, info.attempts, errors.map((text) => text.slice(0, error.length))];
    };
    await test.step(title, async () => {
      const errors = Array(attempts + 1).fill(error);
      const expected = names.map((name) => [name, state, attempts, errors]);
      assertEquals(await Promise.all(names.map(run)), expected);
    });
  }
});
