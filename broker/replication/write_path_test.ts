// The steady state of a replicated write (spec/storage.md §8.2): what it costs and what delays it.

import { assert, assertEquals } from "@std/assert";
import { promised } from "@felix/storage/internal";
import { CommitTracker } from "./leading/commit_tracker.ts";
import { threeReplicas } from "./testing/driver_fixture.ts";

const RECORD = [{ payload: Uint8Array.of(1) }];

async function steady() {
  const cluster = await threeReplicas();
  for (let writes = 0; writes < 3; writes++) await cluster.a.write(RECORD);
  await cluster.pass();
  return cluster;
}

Deno.test("a replicated write creates no promise besides those of its three fsyncs", async () => {
  const { a } = await steady();
  const leader = a.leader!;
  const log = leader.logOf("stream");
  let promises = 0;
  // @ts-expect-error: the runtime's internals have no types
  Deno[Deno.internal].core.setPromiseHooks(() => promises++);
  const countOf = async (write: (done: (failure: unknown) => void) => void): Promise<number> => {
    const before = promises;
    for (let writes = 0; writes < 100; writes++) await promised(write);
    return (promises - before) / 100;
  };
  const file = a.disk.open("/data/other", "create");
  const ofFsync = await countOf((done) => file.syncData().then(() => done(null)));
  const ofWrite = await countOf((done) => {
    log.stage(RECORD);
    leader.whenCommitted("stream", log.tail, done);
  });
  assertEquals(leader.committed("stream"), log.tail);
  assert(ofFsync > 0 && ofWrite <= 3 * ofFsync, `${ofWrite} for a write, ${ofFsync} for an fsync`);
});

Deno.test("followers that keep up cause no report, and one that fails does", async () => {
  const { a, c } = await steady();
  a.driver.takeReports();
  await a.write(RECORD);
  assertEquals(a.driver.takeReports(), []);
  c.disk.fail({ operation: "write", code: "io" });
  await a.write(RECORD);
  const { report } = a.driver.takeReports()[0]!;
  assertEquals(report.halted.map(({ node }) => node), ["c"]);
});

Deno.test("a log whose fsync hangs does not delay the broker's other logs", async () => {
  const { a } = await steady();
  await a.leader!.open("group_cursors");
  a.disk.beforeSync = () => {
    a.disk.beforeSync = null;
    return new Promise(() => {});
  };
  const committed = a.leader!.logOf("stream").durable;
  void a.write(RECORD);
  while (a.disk.beforeSync !== null) await null;
  for (let writes = 0; writes < 3; writes++) await a.write(RECORD, "group_cursors");
  assertEquals(a.leader!.logOf("stream").durable, committed);
});

Deno.test("a commit confirms the leadership, if its record is newer than the request", async () => {
  const { a, brokers } = await steady();
  await a.leader!.open("group_cursors");
  let rounds = 0;
  brokers.intercept = (node, _, { kind }) => void (node === "b" && kind === "fence" && rounds++);
  const failed = { timed_out: 0, not_leading: 0 };
  const tracker = new CommitTracker(a.leader!, "stream", () => () => {}, 5000, failed);
  for (const name of ["stream", "group_cursors"] as const) {
    const before = rounds;
    const witness = tracker.witness();
    await tracker.confirm(a.write(RECORD, name), witness);
    assertEquals(rounds, before);
    // This record was appended before the request, so the followers may have answered before it.
    const log = a.leader!.logOf(name);
    log.stage(RECORD);
    await tracker.confirm(a.leader!.commit(name, log.tail));
    assertEquals(rounds, before + 1);
  }
});
