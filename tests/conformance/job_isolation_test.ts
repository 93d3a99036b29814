// Calls that share a request or a client do not fail or delay each other (spec/jobs.md §7).

import { JobError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { IN_MEMORY } from "../support/permissions.ts";
import { DevBroker } from "../support/servers.ts";
import { RawConnection } from "./raw_client.ts";

const LATER = { delayMs: 3_600_000 };
const WAIT = { timeoutMs: 60_000 };

Deno.test("a refused add neither fails nor reorders the other adds of its request", async () => {
  const env = { FELIX_JOB_MEMORY_BYTES: "28000" };
  await using broker = await DevBroker.start({ durable: true, env });
  await using client = await connectTo(broker);
  const queue = client.queue("events");
  const tooMany = () => queue.addMany(Array(200).fill({ data: "never", ...LATER }));
  const calls = [
    queue.add(1),
    tooMany(),
    queue.add(2),
    queue.add(0, LATER),
    tooMany(),
    queue.add(3),
  ];
  const outcomes = await Promise.all(
    calls.map((call) => call.then(() => "ok", ({ code }) => code)),
  );
  assertEquals(outcomes, ["ok", "limit_exceeded", "ok", "ok", "limit_exceeded", "ok"]);
  assertEquals(await Array.fromAsync(queue.jobs("waiting"), ({ data }) => data), [1, 2, 3]);
  assertEquals((await queue.counts()).delayed, 1);

  const partly = [...Array(2000).fill({ data: 0 }), ...Array(200).fill({ data: 0, ...LATER })];
  assertEquals(await queue.addMany(partly).catch(({ code }) => code), "outcome_unknown");
});

Deno.test("close waits for adds that are still in flight", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue("events");
  await queue.add(0);
  const adds = Promise.all([queue.add(1), queue.addMany([{ data: 2 }, { data: 3 }])]);
  await client.close({ drainMs: 600_000 });
  await adds;
  await using other = await connectTo(broker);
  assertEquals((await other.queue("events").counts()).waiting, 4);
});

Deno.test("close waits for adds that still need their connection", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const calls = [client.queue("events").add(1), client.stream("events").publish("2", LATER)];
  await Promise.all([...calls, client.close({ drainMs: 600_000 })]);
  assertEquals(client.metrics().connections.open, 0);
});

Deno.test("2,000 pending result() calls each resolve correctly and delay no others", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue<number | string>("events");
  const numbers = Array.from({ length: 2000 }, (_, n) => n);
  const jobs = await queue.addMany(numbers.map((data) => ({ data, id: `job-${data}` })));
  const results = Promise.all(jobs.map((job, n) => (n % 3 ? job : queue.job(job.id)).result(WAIT)));
  const group = client.group("events", "workers");

  // New `result()` calls must not queue behind the 2,000 pending ones. If they took turns, each
  // round would take more than a second. Only the virtual clock is independent of the load.
  const startMs = performance.now();
  for (let round = 0; round < 20; round++) {
    const job = await queue.add("cancelled");
    const rejected = assertRejects(() => job.result(WAIT), JobError, "cancelled");
    await job.cancel();
    await rejected;
  }
  if (IN_MEMORY) assert(performance.now() - startMs < 15_000);
  await assertRejects(() => queue.job("other").result(WAIT), JobError, "unknown");
  await assertRejects(() => jobs[0]!.result({ timeoutMs: 20 }), Error, "longer than");

  // Make the first 100 results so large that they do not fit into one response.
  const resultOf = (n: unknown) => Number(n) < 100 ? `${n}`.repeat(30_000) : n;
  const claims = await group.poll({ maxRecords: 100 });
  await Promise.all(
    claims.map((claim) => claim.ack({ result: JSON.stringify(resultOf(claim.json())) })),
  );
  await using _worker = queue.work(({ data }) => resultOf(data), { concurrency: 16 });
  assertEquals(await results, numbers.map(resultOf));
});

Deno.test("one request waits on up to 128 jobs, and reports ended and unknown ones", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  await using connection = await RawConnection.connect(broker);
  const queue = client.queue("events");
  await queue.addMany([{ data: 0 }, { data: 1, id: "a" }]);
  await queue.job("a").cancel();
  const { stream } = await connection.authenticated();
  const shard = {
    tenant_id: broker.tenant,
    namespace: broker.namespace,
    stream: "events",
    shard: 0,
  };
  const request = { type: "deno.job_wait", ...shard, request_id: 1, group: "workers" };
  const wait = (offsets: number[], ids: string[], wait_ms = 30_000) =>
    stream.ask({ ...request, offsets, ids, wait_ms });
  const { ended, unknown } = await wait([0], ["b", "a"]);
  assertEquals([ended, unknown], [[2], [1]]);
  assertEquals((await wait([0], [], 1))["jobs"], []);
  for (const offsets of [[], Array(129).fill(0)]) {
    assertEquals((await wait(offsets, []))["message"], "wait for 1 to 128 jobs");
  }
});
