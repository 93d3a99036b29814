// Tests job requests with independently built frames, the job CLI commands, and retention
// (spec/jobs.md §4, §6).

import { FelixError } from "@felix/client/errors";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { done, fails, felixAt } from "../support/felix_command.ts";
import { testWithPermissions } from "../support/permissions.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { BaselineClient } from "./baseline_client.ts";

Deno.test("group_configure makes claims survive a restart", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const take = async (group: string) => {
    await using client = await connectTo(broker);
    return (await client.group("events", group).poll({ waitMs: 0, visibilityMs: 600_000 })).length;
  };
  {
    await using raw = await BaselineClient.connect(broker);
    await raw.ask("publish_if", { payloads: [btoa("job")], expected_offset: 0 });
    assertEquals([await take("durable"), await take("default")], [1, 1]);
    const fields = { shard: undefined, group: "durable", claims: "durable" };
    const answer = await raw.ask("group_configure", fields);
    assertEquals(answer, { type: "group_configured", claims: "durable" });
    assertEquals((await raw.ask("group_describe", { group: "durable" })).claims, "durable");
    assertEquals((await raw.ask("group_describe", { group: "default" })).claims, "leader");
  }
  await broker.kill();
  await broker.restart();
  assertEquals([await take("durable"), await take("default")], [0, 1]);
});

Deno.test("a duplicate add or an invalid add writes nothing to the log", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using raw = await BaselineClient.connect(broker);
  const payload = btoa("job");
  const add = (sequence: number, ...jobs: object[]) =>
    raw.ask("deno.job_add", { producer: "p", sequence, jobs });
  const receipts = { type: "deno.job_added", jobs: [{ offset: 0 }, { offset: 1 }] };
  assertEquals(await add(1, { payload }, { payload, id: "a" }), receipts);
  assertEquals(await add(1, { payload }, { payload, id: "a" }), receipts);
  assertEquals((await add(2, { payload, id: "a" })).jobs, [{ offset: 1, duplicate: true }]);
  const forged = btoa("\0\0\0\0\x01\0\x0efelix.deno.job\0\0\0\0");
  const invalid = [
    { block: forged },
    { block: btoa("\x01\xff") },
    { priority: 8 },
    { priority: 0xffff, wide_priority: -(2 ** 31) },
    { priority: 0xffff, wide_priority: 8, block: btoa("\x01\0\0\0\x01k\0\0\0\0") },
    { delay_ms: 1 },
    { id: "b", delay_ms: 2 ** 50 },
    { id: "x".repeat(129) },
  ];
  for (const fields of invalid) {
    const { code } = await add(3, { payload }, { payload, ...fields });
    assertEquals(code, "invalid_request", JSON.stringify(fields));
  }
  assertEquals((await add(3)).code, "invalid_request");
  assertEquals((await raw.ask("deno.queue_describe", { group: "g" })).waiting, 2);
});

Deno.test("a worker batches its acks, and a stale ack does not fail the others", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue<number>("events");
  await queue.addMany(Array.from({ length: 2000 }, (_, data) => ({ data })));
  const readsBefore = await broker.metric("felix_stream_reads_total");
  const fast = queue.work(({ data }) => data, { concurrency: 1 });
  await poll(() => fast.stats().handled === 2000n);
  await fast.stop();
  assert(await broker.metric("felix_stream_reads_total") - readsBefore < 200);
  assertEquals(await queue.job("0@1999").result(), 1999);

  await queue.configure({ claims: "durable" });
  const jobs = await queue.addMany([{ data: 1 }, { data: 2 }]);
  const gate = Promise.withResolvers<void>();
  const slow = queue.work(() => gate.promise, { concurrency: 2, prefetch: 0, heartbeat: false });
  await poll(() => slow.stats().running === 2);
  const group = client.group("events", "workers");
  await group.claimed({ shard: 0, offset: 2000n }).nack();
  await group.poll();
  gate.resolve();
  await jobs[1]!.result();
  await slow.stop();
  assertEquals([(await jobs[0]!.info())?.state, slow.stats().staleClaims], ["active", 1n]);
});

Deno.test("retention waits for unfinished jobs, and a full queue refuses more", async () => {
  const env = {
    FELIX_DURABLE_RETENTION_BYTES: "262144",
    FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "1",
  };
  await using broker = await DevBroker.start({ durable: true, env });
  await using client = await connectTo(broker);
  const queue = client.queue<string>("events");
  const data = "x".repeat(16_000);
  let added = 0;
  await poll(() => queue.add(data).then(() => !++added, ({ code }) => code === "limit_exceeded"));
  await assertRejects(() => client.stream("events").publish(""), FelixError, "finish or cancel");
  assertEquals((await queue.counts()).waiting, added);
  await using _worker = queue.work(() => void added--);
  await poll(() => added === 0);
  await poll(() => queue.add(""));
  assert(await broker.metric("felix_storage_retention_bytes_reclaimed_total") > 0);
});

testWithPermissions("felix job retry --rerun forgets the named steps", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const [felix, queue, runs] = [felixAt(broker), client.queue("events"), [] as string[]];
  await using _ = queue.work(async (job) => {
    for (const name of ["a", "b", "c"]) await job.step(name, () => runs.push(name));
    if (runs.length === 3) throw new Error("stuck");
  });
  const job = await queue.add(null, { id: "x", attempts: 1 });
  await assertRejects(() => job.result(), FelixError, "stuck");
  assertMatch(await fails(felix, 2, "job retry events --all --rerun a"), /needs named jobs/);
  assertMatch(await fails(felix, 4, "job retry events x --rerun d"), /no call or value named "d"/);
  assertEquals(await done(felix, "job retry events x --rerun a --rerun c"), "retried x\n");
  await job.result();
  assertEquals(runs, ["a", "b", "c", "a", "c"]);
});

testWithPermissions("felix job create --overlap wait waits for the previous job", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const felix = felixAt(broker);
  await done(felix, "job create events 1 --id doc");
  await done(felix, "job create events 2 --id doc --overlap wait");
  assertMatch(await done(felix, "job show events doc"), /state +delayed\n[^]*waits.for +0@0/);
  assertMatch(await fails(felix, 2, "job create events 3 --id doc --overlap skip"), /"wait"/);
});

testWithPermissions("the felix job, queue and schedule commands work", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const felix = felixAt(broker);
  const json = async (line: string) => JSON.parse(await done(felix, `${line} --json`));

  assertEquals(await done(felix, 'job create events {"n":1} --attempts 1'), "0@0\n");
  assertEquals(await done(felix, "job create events --id x --at 2100-01-01T00:00Z", "2"), "x\n");
  assertMatch(await done(felix, "job create events 3 --id x"), /^x\t\(exists/);
  assertMatch(await fails(felix, 2, "job create events hello"), /--raw/);
  await fails(felix, 2, "job create events 1 --at 5");
  await fails(felix, 2, "job list events --state gone");
  assertEquals(
    await done(felix, "job list events"),
    "ID   STATE    KEY  ATTEMPTS  DUE                       DATA\n" +
      '0@0  waiting  -           0  -                         {"n":1}\n' +
      "x    delayed  -           0  2100-01-01T00:00:00.000Z  2\n",
  );
  assertEquals((await json("job list events --max 1")).more, true);
  assertEquals(await done(felix, "job cancel events x"), "cancelled x\n");
  await fails(felix, 5, "job cancel events y");
  assertMatch(await fails(felix, 1, "job retry events 0@0"), /is waiting/);

  await done(felix, "group poll events workers");
  await done(felix, "group nack events workers 0:0:1");
  assertMatch(await done(felix, "job show events 0@0"), /state +dead\n[^]*error +out of attempts/);
  await fails(felix, 2, "job retry events");
  assertEquals(await done(felix, "job retry events --all"), "retried 1\n");

  const limited = await json("queue update events --concurrency 4 --rate 100/1000");
  assertEquals([limited.waiting, limited.concurrency, limited.rate], [1, 4, "100/1000"]);
  assertEquals((await json("queue update events --rate 0")).rate, null);
  await fails(felix, 2, "queue update events");
  assertEquals((await json("queue pause events")).paused, true);
  assertEquals((await json("queue resume events")).paused, false);
  await using client = await connectTo(broker);
  await using _worker = client.queue("events").work(() => ({ sent: true }));
  assertEquals(await done(felix, "job result events 0@0"), '{"sent":true}\n');

  await done(felix, "schedule create events digest 7 --cron @yearly --time-zone Europe/Berlin");
  assertMatch(
    await done(felix, "schedule list events"),
    /digest +@yearly \(Europe\/Berlin\) +\d{4}-12-31T23:00:00.000Z +7\n/,
  );
  assertMatch(
    await fails(felix, 4, "schedule create events s --cron @daily --time-zone X"),
    /zone/,
  );
  await done(felix, "schedule delete events digest");
  await fails(felix, 5, "schedule delete events digest");

  for (const key of ["b", "a2", "a1"]) await done(felix, `cache put sessions ${key} v`);
  assertEquals(await done(felix, "cache keys sessions --prefix a"), "a1\na2\n");
});
