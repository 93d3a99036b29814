// Which replicas a broker opens and closes, and what it reports of them.

import { assertEquals, assertRejects } from "@std/assert";
import { StorageError } from "@felix/storage";
import { SHARD, TestDrivers } from "./testing/driver_fixture.ts";
import type { TestDriver } from "./testing/driver_fixture.ts";
import { type LogRequest, refusal } from "./messages.ts";
import { NotLeadingError } from "./replica_setup.ts";

const record = (text: string) => ({ payload: new TextEncoder().encode(text) });

async function three(): Promise<[TestDrivers, ...TestDriver[]]> {
  const brokers = new TestDrivers();
  const started = [];
  for (const id of ["a", "b", "c"]) started.push(await brokers.start(id));
  return [brokers, ...started];
}

async function refusalOf({ driver }: TestDriver, node: string, generation: number, shard = SHARD) {
  const answer = await driver.answer({ node, generation }, shard, { kind: "fence" });
  return answer.kind === "refused" ? answer.code : answer.kind;
}

Deno.test("driver: a shard's leader reports the offsets of all its replicas", async () => {
  const [brokers, a, b] = await three();
  await brokers.assign({});
  const { next } = await a!.write([record("x"), record("y")]);
  await brokers.elapse();
  assertEquals([next, a!.done, b!.done], [2, ["open"], ["open"]]);
  assertEquals([a!.report], [{
    shard: SHARD,
    generation: 1,
    caughtUp: ["b", "c"],
    offsets: { a: 2, b: 2, c: 2 },
    leaderOffset: 2,
    leaderBytes: a!.driver.logOf(SHARD)!.bytes,
    isDrained: false,
    halted: [],
  }]);
  assertEquals(b!.driver.reports(), [], "only a leader reports");
  assertEquals(a!.driver.takeReports().length, 1);
  assertEquals(a!.driver.takeReports(), [], "nothing has changed since");
});

Deno.test("driver: unreplicated shards and those of other brokers are not managed", async () => {
  const [brokers, a, b] = await three();
  await brokers.assign({ replicas: [] });
  await brokers.assign({ replicas: ["c"], generation: 2 }, { ...SHARD, shard: 1 });
  assertEquals([a!.done, b!.done], [["open"], []]);
  await assertRejects(() => a!.write([record("x")]), NotLeadingError);
});

Deno.test("driver: a broker that returns with another disk neither opens nor votes", async () => {
  const [brokers, a, b] = await three();
  await brokers.assign({ stores: { a: "disk of a", b: "the one before", c: "disk of c" } });
  assertEquals([a!.done, b!.done], [["open"], []]);
  assertEquals(await refusalOf(b!, "a", 1), "unavailable");
  assertEquals(await refusalOf(b!, "c", 2), "unavailable", "a new leader gets no promise either");
  assertEquals((await a!.write([record("x")])).next, 1, "two of three are enough");
});

Deno.test("driver: a broker votes only on shards whose assignment it has received", async () => {
  const [brokers, , b] = await three();
  assertEquals(await refusalOf(b!, "a", 1), "unavailable");
  await brokers.assign({});
  assertEquals(await refusalOf(b!, "a", 1), "fenced");
  assertEquals(await refusalOf(b!, "a", 1, { ...SHARD, incarnation: 6 }), "stale_route");
});

Deno.test("driver: a replica that voted serves fetches before its assignment arrives", async () => {
  const [brokers, a] = await three();
  await brokers.assign({});
  await a!.write([record("x")]);
  const ask = async (request: LogRequest) => {
    const answer = await a!.driver.answer({ node: "b", generation: 2 }, SHARD, request);
    return answer.kind === "refused" ? answer.code : answer.kind;
  };
  const fetch = { kind: "fetch", from: 0, maxBytes: 1 } as const;
  const answers = [await ask(fetch), await ask({ kind: "fence" }), await ask(fetch)];
  assertEquals(answers, ["stale_route", "fenced", "fetched"]);
  assertEquals(await ask({ kind: "rebuild", base: 0 }), "stale_route");
});

Deno.test("driver: a removed replica closes its log and still refuses old leaders", async () => {
  const [brokers, a, b, c] = await three();
  await brokers.assign({});
  await brokers.assign({ generation: 2, leader: "b", replicas: ["c"] });
  assertEquals([a!.done, b!.done], [["open", "close"], ["open"]]);
  assertEquals(await refusalOf(a!, "c", 1), "fenced_epoch");
  await b!.assign(null);
  await brokers.assign({ generation: 3, leader: "c", replicas: [] });
  assertEquals([b!.done, c!.done], [["open", "close"], ["open"]]);
  assertEquals((await c!.write([record("x")])).next, 1, "the last copy is led on");
});

Deno.test("driver: after a failed fsync, a leader writes only in a new generation", async () => {
  const [brokers, a] = await three();
  await brokers.assign({});
  await a!.write([record("x")]);
  a!.disk.beforeSync = () => Promise.reject(new StorageError("io", "the device is gone"));
  await assertRejects(() => a!.write([record("y")]), StorageError);
  a!.disk.beforeSync = null;
  await brokers.elapse();
  assertEquals(a!.done, ["open", "close", "open"]);
  await brokers.elapse();
  // Followers may hold the record that failed to fsync, so the leader must not reuse its offset.
  assertEquals(a!.report?.halted, [{ node: "a", reason: "needs_bootstrap" }]);
  await brokers.assign({ generation: 2 });
  await a!.write([record("z")]);
  const texts = new Set<string>();
  for (const { payload } of (await a!.driver.logOf(SHARD)!.read(0)).records) {
    texts.add(new TextDecoder().decode(payload));
  }
  assertEquals([texts.has("x"), texts.has("z")], [true, true]);
});

Deno.test("driver: a leader that cannot open its log reports itself as halted", async () => {
  const [brokers, a] = await three();
  a!.disk.capacityBytes = 0;
  await brokers.assign({});
  const report = a!.driver.takeReports()[0]?.report;
  assertEquals(report?.halted, [{ node: "a", reason: "needs_bootstrap" }]);
  assertEquals(report?.leaderOffset, null);
  a!.disk.capacityBytes = Infinity;
  await brokers.elapse();
  assertEquals(a!.report?.halted, []);
  assertEquals(a!.report?.offsets["a"], 0, "which takes its word back");
});

Deno.test("driver: a leader that lost its generation history reports itself halted", async () => {
  const [brokers, a] = await three();
  await brokers.assign({});
  await a!.write([record("x")]);
  brokers.stop("a");
  brokers.stop("c");
  const history = a!.disk.paths().find((path) => path.endsWith("/epochs"))!;
  a!.disk.setBytes(history, new Uint8Array(12));
  await a!.store.close();
  const again = await brokers.start("a", a!.disk);
  await brokers.assign({});
  assertEquals(again.report?.halted, [{ node: "a", reason: "needs_bootstrap" }]);
});

Deno.test("driver: a corrupt replica is rebuilt only once it is demoted to a learner", async () => {
  const [brokers, a, b] = await three();
  await brokers.assign({});
  await a!.write([record("x")]);
  brokers.stop("b");
  await b!.store.close();
  const segment = b!.disk.paths().find((path) => path.endsWith(".log"))!;
  b!.disk.setBytes(segment, b!.disk.bytes(segment).with(0, 0));
  const again = await brokers.start("b", b!.disk);
  await brokers.assign({});
  await a!.write([record("y")]);
  for (let pass = 0; pass < 3; pass++) await brokers.elapse();
  assertEquals(a!.report?.halted, [{ node: "b", reason: "diverged" }]);
  assertEquals(again.done, ["open"], "it is not read again and again");
  const rebuild = { kind: "rebuild", base: 0 } as const;
  const early = await again.driver.answer({ node: "a", generation: 2 }, SHARD, rebuild);
  assertEquals(early.kind === "refused" && early.code, "unavailable", "it is not halted again");
  await brokers.assign({ generation: 2, joining: "b", joining_is_learner: true });
  for (let pass = 0; pass < 3; pass++) await brokers.elapse();
  assertEquals(again.done, ["open", "set aside", "open"]);
  assertEquals(a!.report?.caughtUp.includes("b"), true);
});

Deno.test("driver: a moving shard is reported drained once its destination caught up", async () => {
  const [brokers, a] = await three();
  await brokers.assign({});
  await a!.write([record("x")]);
  const move = { replicas: ["b", "c"], successor: "c", state: "draining" };
  brokers.stop("c");
  await brokers.assign({ generation: 2, ...move });
  assertEquals(a!.report?.isDrained, false);
  await brokers.start("c");
  await brokers.assign({ generation: 3, ...move });
  await brokers.elapse();
  const { report } = a!;
  assertEquals([report?.isDrained, report?.caughtUp], [true, ["b", "c"]]);
});

Deno.test("driver: a follower whose write failed is left out of reports until fixed", async () => {
  const [brokers, a, , c] = await three();
  await brokers.assign({});
  await a!.write([record("x")]);
  await brokers.elapse();
  c!.disk.fail({ operation: "write", code: "full" });
  await a!.write([record("y")]);
  await brokers.assign({});
  assertEquals(a!.report?.offsets, { a: 2, b: 2 });
  await brokers.elapse();
  assertEquals(a!.report?.offsets, { a: 2, b: 2, c: 2 });
});

Deno.test("driver: a report is awaited while a replica joins", async () => {
  const [brokers, a] = await three();
  await brokers.assign({ joining: "c", joining_is_learner: true });
  assertEquals(a!.report?.isAwaited, true);
  await brokers.assign({ generation: 2 });
  assertEquals(a!.report?.isAwaited, undefined);
});

Deno.test("driver: a new generation of an empty log hides no failed follower", async () => {
  for (const code of ["log_conflict", "storage_failed"] as const) {
    const [brokers, a] = await three();
    await brokers.assign({});
    brokers.intercept = (node) => node === "c" ? refusal(code, "damaged") : undefined;
    a!.leader!.probe();
    await brokers.elapse();
    const { halted } = a!.report!;
    await brokers.assign({ generation: 2 });
    assertEquals([halted.length, a!.report!.halted, a!.report!.caughtUp], [1, halted, ["b"]]);
    brokers.intercept = () => undefined;
    a!.leader!.probe();
    await brokers.elapse();
    assertEquals([a!.report!.halted, a!.report!.caughtUp], [[], ["b", "c"]]);
  }
});

Deno.test("driver: a restarted leader refuses writes until it gets a new generation", async () => {
  const [brokers, a] = await three();
  await brokers.assign({});
  brokers.stop("a");
  await a!.store.close();
  // The restarted leader's log is empty, as if only the followers had stored the first record.
  const again = await brokers.start("a", a!.disk);
  await brokers.assign({});
  await assertRejects(() => again.write([record("y")]), NotLeadingError);
  assertEquals(again.report?.halted, [{ node: "a", reason: "needs_bootstrap" }]);
  await brokers.assign({ generation: 2 });
  assertEquals((await again.write([record("y")])).first, 0);
});
