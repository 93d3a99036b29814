// Tests the operator's view of queues: the queue list, gauges and CLI commands (spec/jobs.md §6,
// spec/operations.md §9.3).

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { done, fails, felixAt } from "../support/felix_command.ts";
import { testWithPermissions } from "../support/permissions.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const NONE = { delayed: 0, waiting: 0, active: 0, retrying: 0, dead: 0 };
const HOUR_MS = 3_600_000;

Deno.test("a queue is listed once it has a job, and only to its permitted consumers", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const wide = { name: "wide", group: "mail", counts: { ...NONE, waiting: 20 } };
  const all = [{ name: "events", group: "workers", counts: { ...NONE, delayed: 1 } }, wide];
  {
    await using client = await connectTo(broker);
    await client.stream("events").publish("no job");
    await (await client.group("events", "plain").poll())[0]!.ack();
    assertEquals(await client.queues(), []);
    await client.group("events", "plain").delete();
    await client.queue("events").add(1, { delayMs: HOUR_MS });
    await client.queue("events").drain();
    await client.queue("wide", { group: "mail" }).addMany(Array(20).fill({ data: 1 }));
    assertEquals(await client.queues(), all);
    assertEquals(await client.namespace("another").queues(), []);
    assertEquals((await client.stream("events").groups()).map(({ group }) => group), ["workers"]);
  }
  await broker.kill();
  await broker.restart();
  await using client = await connectTo(broker);
  assertEquals(await client.queues(), all);
  const path = `${broker.tenant}/${broker.namespace}`;
  const token = await broker.mintToken([
    `group.consume:group:${path}/wide/mail`,
    `stream.publish:stream:${path}/events`,
  ]);
  await using limited = await connectTo(broker, { token });
  assertEquals(await limited.queues(), [wide]);
});

Deno.test("a worker protects published jobs from removal, unless it only reads", async (test) => {
  const cases = [
    ["stream.subscribe", false],
    ["group.consume", false],
    ["stream.append", true],
    ["group.manage", true],
  ] as const;
  for (const [action, isKept] of cases) {
    await test.step(action, async () => {
      await using broker = await DevBroker.start({ durable: true });
      const object = `stream:${broker.tenant}/${broker.namespace}/events`;
      const token = await broker.mintToken([`group.consume:${object}`, `${action}:${object}`]);
      await using client = await connectTo(broker);
      await using limited = await connectTo(broker, { token });
      const queue = limited.queue("events", { group: "mail" });
      await using _worker = queue.work(() => Promise.reject(new Error("a bug")), {
        onError: () => "deadLetter",
      });
      await client.stream("events").publish("1");
      await poll(async () => (await queue.counts()).dead === 1);
      assertEquals((await queue.settings()).keep, isKept);
      const trim = () => client.stream("events").trim(1n, { expectedOffset: 1n });
      await (isKept ? assertRejects(trim, Error, "unfinished or dead job") : trim());
    });
  }
});

Deno.test("an idle worker of another group does not take the protection from an add", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const [queue, audit] = [client.queue("events"), client.queue("events", { group: "audit" })];
  assertEquals(await audit.claim({ waitMs: 0 }), []);
  await queue.add(1);
  assertEquals((await audit.claim({ waitMs: 5000 })).length, 1);
  assertEquals([(await queue.settings()).keep, (await audit.settings()).keep], [true, false]);
});

Deno.test("a group that has read only one shard reports lag on the others too", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const wide = client.stream("wide");
  await Promise.all(Array.from({ length: 100 }, (_, at) => wide.publish("x", { key: `k${at}` })));
  await (await wide.group("billing", { shards: 0 }).poll({ maxRecords: 1 }))[0]!.ack();
  assertEquals((await wide.groups()).reduce((sum, { lag }) => sum + lag, 0n), 99n);
});

Deno.test("newestFirst lists the jobs of all shards in one order", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue<number>("wide");
  for (let n = 0; n < 20; n++) {
    await queue.add(n);
    const addedMs = Date.now();
    await poll(() => Date.now() > addedMs + 1);
  }
  const listed = await Array.fromAsync(queue.jobs("waiting", { newestFirst: true }));
  assertEquals(listed.map(({ data }) => data), Array.from({ length: 20 }, (_, at) => 19 - at));
  const hours = [5, 1, 8, 3, 7, 2, 4, 9, 6];
  for (const data of hours) await queue.add(data, { delayMs: data * HOUR_MS, key: `${data}` });
  const delayed = await Array.fromAsync(queue.jobs("delayed", { newestFirst: true }));
  assertEquals(delayed.map(({ data }) => data), hours.toSorted().reverse());
});

Deno.test("the gauges of a queue sum over its shards", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const queue = client.queue("wide");
  await queue.addMany(Array(40).fill({ data: 1 }));
  await queue.addMany(Array(9).fill({ data: 1, delayMs: HOUR_MS }));
  const claims = await client.group("wide", "workers", { shards: 0 }).poll({ maxRecords: 4 });
  await claims[0]!.deadLetter();
  await claims[1]!.nack({ delayMs: HOUR_MS });
  const counts = { waiting: 36, active: 2, retrying: 1, delayed: 9, dead: 1 };
  assertEquals(await queue.counts(), counts);
  const labels = `queue="${broker.tenant}/${broker.namespace}/wide",group="workers"`;
  const { text } = await broker.page("/metrics");
  assertEquals(
    text.match(/^felix_queue_jobs\{.*/gm)!.toSorted(),
    Object.entries({ ...counts, parked: 0 }).map(([state, n]) =>
      `felix_queue_jobs{${labels},state="${state}"} ${n}`
    )
      .sort(),
  );
  await poll(async () => await broker.metric("felix_queue_oldest_waiting_seconds", labels) > 0);
  await queue.pause();
  await poll(async () => await broker.metric("felix_queue_oldest_waiting_seconds", labels) === 0);
});

Deno.test("finished jobs count in felix_queue_unlimited_bytes only without retention", async () => {
  for (const env of [{}, { FELIX_DURABLE_RETENTION_SECONDS: "3600" }]) {
    await using broker = await DevBroker.start({ durable: true, env });
    await using client = await connectTo(broker);
    const unlimited = () => broker.metric("felix_queue_unlimited_bytes");
    const queue = client.queue("events");
    await queue.addMany(Array(10).fill({ data: "x".repeat(10_000) }));
    assertEquals(await unlimited(), 0);
    const group = client.group("events", "workers");
    const [dead, ...finished] = await group.poll({ maxRecords: 5 });
    await dead!.deadLetter();
    await group.ackAll(finished);
    const bytes = await unlimited();
    assert(
      Object.keys(env).length > 0 ? bytes === 0 : bytes > 40_000 && bytes < 45_000,
      `${bytes}`,
    );
    await queue.configure({ retentionMs: HOUR_MS });
    assertEquals(await unlimited(), 0);
  }
});

testWithPermissions("the list and the CLI show until when a queue is held", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const felix = felixAt(broker);
  const queue = client.queue("wide");
  await queue.add(1);
  const settings = await queue.settings();
  await (await queue.claim())[0]!.fail("429", { delayMs: HOUR_MS, wholeQueue: true });
  const endsInAnHour = (end: unknown) => Math.abs(Number(end) - Date.now() - HOUR_MS) < 60_000;

  const [held] = await client.queues();
  assert(endsInAnHour(held!.heldUntil), `${held!.heldUntil}`);
  assertEquals(held!.counts, { ...NONE, retrying: 1 });
  assertEquals(await queue.settings(), settings);
  const shown = JSON.parse(await done(felix, "queue show wide --json"));
  assert(endsInAnHour(Date.parse(shown.held_until)), shown.held_until);

  assertMatch(await done(felix, "queue resume wide"), /^held_until +-$/m);
  assertEquals(await client.queues(), [{ name: "wide", group: "workers", counts: held!.counts }]);
});

testWithPermissions("the CLI lists, drains and promotes jobs, and shows job details", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const felix = felixAt(broker);
  const json = async (line: string) => JSON.parse(await done(felix, `${line} --json`));

  for (const id of ["a", "b"]) await done(felix, `job create events 1 --id ${id}`);
  for (const id of ["c", "d"]) {
    await done(felix, `job create events 1 --id ${id} --delay-ms 900000`);
  }
  assertEquals(
    await done(felix, "queue list"),
    "QUEUE   GROUP    WAITING  ACTIVE  RETRYING  PARKED  DELAYED  DEAD\n" +
      "events  workers        2       0         0       0        2     0\n",
  );
  assertEquals((await json("job list events --newest --max 1")).jobs[0].id, "b");
  assertMatch(await fails(felix, 1, "job promote events a"), /is waiting/);
  assertEquals(await done(felix, "job promote events c"), "promoted c\n");
  await poll(async () => (await json("queue list")).queues[0].waiting === 3);
  assertMatch(await fails(felix, 2, "queue drain events"), /--yes/);
  assertEquals(await done(felix, "queue drain events --yes"), "cancelled 3\n");
  assertEquals(await json("queue drain events --delayed --yes"), { cancelled: 1 });

  const updated = await json(
    "queue update events --retention-ms 7776000000 --dead-retention-ms 9000000",
  );
  assertEquals([updated.retention_ms, updated.dead_retention_ms], [7_776_000_000, 9_000_000]);
  await done(felix, "queue update events --retention-ms 0");
  assertMatch(
    await done(felix, "queue show events"),
    /^retention_ms +-\ndead_retention_ms +9000000$/m,
  );

  await using client = await connectTo(broker);
  const queue = client.queue("events");
  const job = await queue.add(1, { id: "a" });
  await using _worker = queue.work(({ attempts }) => {
    if (attempts === 1) throw new Error("bad\x1b[2J", { cause: new Error("root") });
    const loop: unknown[] = [];
    loop.push(loop);
    return loop;
  }, { onError: () => ({ nack: { delayMs: 1 } }) });
  await poll(async () => (await job.info())?.state === "completed");
  const shown = await json("job show events a");
  assertEquals([shown.ref, shown.former_id, shown.errors.length], ["0@3", null, 1]);
  assert(shown.added_at <= shown.started_at && shown.started_at <= shown.finished_at);
  assertMatch(shown.result_error, /circular/);
  assertMatch(
    await done(felix, "job show events a"),
    /^attempt 1 failed at .*\n {2}Error: bad\\x1b\[2J\n +at [^]*^ {2}Caused by: Error: root/m,
  );
  assertEquals((await json("job show events 0@0")).former_id, "a");
});

testWithPermissions("the CLI lists and cancels the jobs of one key", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const felix = felixAt(broker);
  const ids = async (line: string) =>
    JSON.parse(await done(felix, `${line} --json`)).jobs.map(({ id }: { id: string }) => id);
  await done(felix, "job create wide 1 --id a --key ada");
  await done(felix, "job create wide 1 --id b --key bob");
  await done(felix, "job create wide 1 --id c --key ada --delay-ms 900000");
  assertEquals(await ids("job list wide --key ada"), ["a", "c"]);
  assertMatch(await fails(felix, 2, "job cancel wide"), /name jobs, or give --key/);
  assertMatch(await fails(felix, 2, "job cancel wide b --key ada"), /name jobs, or give --key/);
  assertMatch(await fails(felix, 2, "job cancel wide --key ada"), /--yes/);
  assertEquals(await done(felix, "job cancel wide --key ada --yes"), "cancelled 2\n");
  assertEquals(await ids("job list wide"), ["b"]);
});

testWithPermissions("felix shows steps and parked jobs, and cancels an active job", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const felix = felixAt(broker);
  const json = async (line: string) => JSON.parse(await done(felix, `${line} --json`));
  await using client = await connectTo(broker);
  const [queue, parts] = [client.queue("events"), client.queue("wide")];
  await using _worker = queue.work(async (job) => {
    if (job.name !== "report") {
      return await new Promise((resolve) => job.signal.addEventListener("abort", resolve));
    }
    await job.step("load", () => ({ rows: 2 }));
    await job.progress({ done: 1 });
    await job.log("loaded");
    await job.step("mail", () => Promise.reject(new Error("bounced")), { attempts: 1 })
      .catch(() => {});
    const wait = { timeoutMs: 3_600_000 };
    await Promise.all([job.children("parts", parts, [1, 2]), job.waitFor("approval", wait)]);
  });

  await done(felix, "job create events 1 --id a --job-name report --priority -20");
  await poll(async () => (await queue.counts()).parked === 1);
  assertEquals((await json("queue show events")).parked, 1);
  assertEquals((await json("queue list")).queues[0].parked, 1);
  assertMatch(await done(felix, "job list events"), /^a +parked/m);
  const text = await done(felix, "job show events a");
  assertMatch(text, /^name +report$[^]*^progress +\{"done":1\}$/m);
  assertMatch(text, /load +step +\{"rows":2\}\n[^]*parts +children +2 awaited in default\/wide/);
  assertMatch(text, /Z +1 +loaded\n/);
  const { steps, logs, progress } = await json("job show events a");
  assertEquals([steps[0].result, logs[0].text, progress], ['{"rows":2}', "loaded", { done: 1 }]);
  const child = await done(felix, `job show wide ${steps[1].id_prefix}1`);
  assertMatch(child, /^parent +0@0 in default\/events \(workers\)$/m);
  assertMatch(text, /mail +failed +no result; failed once with .*bounced\n/);
  assertMatch(text, /approval +wait +no value; times out at 2/);
  assertEquals(await done(felix, "job send events a approval [1]"), "stored\n");
  assertEquals((await json("job send events a approval no --raw")).outcome, "duplicate");
  await fails(felix, 2, "job send events a other no");
  await fails(felix, 5, "job send events missing approval 1");
  const { calls } = await json("job show events a");
  const wait = calls.find(({ kind }: { kind: string }) => kind === "wait");
  assertEquals(Object.keys(wait), ["kind", "name", "at", "run_at", "until", "ended_at", "value"]);
  assertEquals([wait.value, calls.length, steps.length], ["[1]", 4, 2]);
  await poll(async () => (await queue.counts()).parked === 1);

  const rule = "--every-ms 900000 --start-at 2090-01-01T00:00Z --end-at 2091-01-01T00:00Z";
  await done(felix, `schedule create events digest 7 ${rule} --count 3 --overlap skip`);
  assertMatch(
    await done(felix, "schedule list events"),
    /from 2090-\S+, until 2091-\S+, 0 of 3 runs, no overlap/,
  );
  await fails(felix, 5, "schedule run events missing");
  const { id } = await json("schedule run events digest");
  await poll(async () => (await queue.counts()).active === 1);
  assertMatch(await fails(felix, 1, `job cancel events ${id}`), /without --force/);
  assertEquals(await done(felix, `job cancel events ${id} --force`), `cancelled ${id}\n`);

  const set = await json("queue update events --key-rate 5/1000 --backoff 200");
  assertEquals([set.key_rate, set.backoff], ["5/1000", "200/300000"]);
  const reset = await json("queue update events --key-rate 0 --backoff 0");
  assertEquals([reset.key_rate, reset.backoff], [null, null]);
  await fails(felix, 2, "queue update events --backoff soon");
});

testWithPermissions("the CLI prints a job's output", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const felix = felixAt(broker);
  const queue = client.queue("wide");
  const job = await queue.add(0, { id: "a" });
  const [claim] = await queue.claim();
  await claim!.writeOutput(["Hel", "p"], { from: 0 });
  await claim!.writeOutput(["lo\n", { tool: 1 }], { from: 1 });
  assertEquals(await done(felix, "job output wide a"), 'Hello\n{"tool":1}\n');
  const following = done(felix, "job output wide a --follow --json");
  await claim!.complete();
  const items = (await following).trim().split("\n").map((line) => JSON.parse(line).type);
  assertEquals(items, ["chunk", "chunk", "discard", "chunk", "chunk", "end"]);
  const { out, err } = await felix(`job output wide ${job.id} --follow`);
  assertEquals(out, 'Help\nHello\n{"tool":1}\n');
  assertMatch(err, /has discarded output/);
  await (await queue.add(0, { id: "b" })).cancel();
  assertMatch(await fails(felix, 1, "job output wide b --follow"), /was cancelled/);
});
