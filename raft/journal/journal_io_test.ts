// The journal under disk faults (full, failing, corrupt): one flush per write, which failures are
// recoverable or permanent, and which snapshot a member starts from.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { RealDisk, SimulatedDisk, StorageError } from "@felix/storage";
import type { Disk } from "@felix/storage";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import type { JournalRecord, Restored } from "../core/journal_record.ts";
import { RaftError } from "../raft_error.ts";
import type { RaftCode } from "../raft_error.ts";
import { encodeSnapshot, snapshotBody } from "../snapshot/format.ts";
import { Journal } from "./journal.ts";
import type { JournalOptions } from "./journal.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const text = (data: Uint8Array) => new TextDecoder().decode(data);
const configuration = { voters: [{ id: 1, address: "a:1" }], learners: [] };

const entry = (index: number, data = `entry ${index}`): JournalRecord => ({
  kind: "entry",
  entry: { index, term: 1, kind: 0, data: bytes(data) },
});
const entries = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, at) => entry(from + at));
const snapshot = (index: number): JournalRecord => ({
  kind: "snapshot",
  snapshot: encodeSnapshot({ index, term: 1 }, configuration, bytes(`as of ${index}`)),
});
const purge = (index: number): JournalRecord => ({ kind: "purge", upTo: { index, term: 1 } });
const truncate = (from: number, term: number): JournalRecord => ({ kind: "truncate", from, term });

let ids = 0;
const open = (disk: Disk, options: Partial<JournalOptions> = {}): Promise<Journal> =>
  Journal.open({
    disk,
    directory: "/data",
    clusterId: "c",
    memberId: 1,
    nowMicros: () => 7,
    newJournalId: () => `journal ${++ids}`,
    ...options,
  });

/** Simulates a power loss that drops unsynced data, and returns the recovered state. */
async function restart(disk: SimulatedDisk): Promise<Restored> {
  return (await open(disk.afterCrash({ names: "lost", data: "lost" }))).restored;
}

async function assertFails(code: RaftCode, work: () => Promise<unknown>): Promise<RaftError> {
  const error = await assertRejects(work, RaftError);
  assertEquals(error.code, code, error.message);
  return error;
}

const indexes = (restored: Restored) => restored.entries.map(({ index }) => index);

Deno.test("journal: its id survives a reopen, and no other member can open it", async () => {
  const disk = new SimulatedDisk();
  const journal = await open(disk);
  const { journalId, ...rest } = journal.restored;
  const nothing = { genesis: null, term: 0, vote: 0, voteWithheld: false, commitHint: 0 };
  assertEquals(rest, { ...nothing, snapshot: null, before: { index: 0, term: 0 }, entries: [] });
  assertEquals(
    (await assertRejects(() => open(disk), StorageError, "member 1 of c")).code,
    "locked",
  );
  await journal.write([{ kind: "genesis", hash: "abc" }]);
  await journal.close();
  await journal.close();
  await assertFails("wrong_directory", () => open(disk, { memberId: 2 }));
  await assertFails("wrong_directory", () => open(disk, { clusterId: "d" }));
  const { restored } = await open(disk);
  assertEquals([restored.journalId, restored.genesis], [journalId, "abc"]);
});

Deno.test("journal: files are private, even in an existing directory", async () => {
  await using folder = await temporaryFolder();
  const options = { directory: `${folder.path}/data`, newJournalId: () => "journal" };
  const first = await open(new RealDisk(), options);
  await first.write([entry(1), snapshot(1)]);
  await first.close();
  const modeOf = (path: string) => Deno.statSync(`${options.directory}/${path}`).mode! & 0o777;
  const directories = ["", "log", "snapshots"];
  const [{ name }] = [...Deno.readDirSync(`${options.directory}/snapshots`)] as [Deno.DirEntry];
  assertEquals(modeOf(`snapshots/${name}`), 0o600);
  for (const path of directories) Deno.chmodSync(`${options.directory}/${path}`, 0o755);
  await (await open(new RealDisk(), options)).close();
  assertEquals(directories.map(modeOf), [0o700, 0o700, 0o700]);
});

Deno.test("journal: every write is durable after exactly one flush", async () => {
  const disk = new SimulatedDisk();
  const journal = await open(disk);
  let flushes = 0;
  disk.beforeSync = () => Promise.resolve(void flushes++);
  for (let write = 0; write < 10; write++) {
    const last = 3 * write;
    await journal.write([
      { kind: "hard_state", term: write + 1, vote: 0 },
      truncate(last + 1, write + 1),
      ...entries(last + 1, last + 3),
      { kind: "commit_hint", index: last },
    ]);
    assertEquals(flushes, write + 1);
  }
  await journal.write([]);
  assertEquals(flushes, 10);
  const restored = await restart(disk);
  assertEquals([restored.term, restored.commitHint, restored.entries.length], [10, 27, 30]);
  assertEquals(text(restored.entries[29]!.data), "entry 30");
});

Deno.test("journal: the entries read at startup stay available until `dropRestored`", async () => {
  const disk = new SimulatedDisk();
  await (await open(disk)).write(entries(1, 3));
  const journal = await open(disk.afterCrash({ names: "lost", data: "lost" }));
  const { restored } = journal;
  await journal.write([entry(4)]);
  assertEquals(indexes(restored), [1, 2, 3]);
  journal.dropRestored();
  assertEquals(indexes(journal.restored), []);
  await journal.write([entry(5)]);
});

Deno.test("journal: a write refused by a full disk succeeds once space is freed", async () => {
  const disk = new SimulatedDisk();
  const journal = await open(disk, { segmentBytes: 600 });
  await journal.write(entries(1, 4));
  const writes = [
    [truncate(3, 2), entry(3, "x".repeat(100)), entry(4)],
    [snapshot(3)],
    [...entries(5, 9), purge(2)],
  ] satisfies JournalRecord[][];
  for (const records of writes) {
    const found = await restart(disk);
    const used = disk.paths().reduce((sum, path) => sum + disk.bytes(path).length, 0);
    for (const capacity of [0, 40, 120]) {
      disk.capacityBytes = used + capacity;
      const error = await assertRejects(() => journal.write(records), StorageError);
      assertEquals(error.code, "full");
      assertEquals(await restart(disk), found);
    }
    disk.capacityBytes = Infinity;
    await journal.write(records);
  }
  const restored = await restart(disk);
  assertEquals([restored.before.index, indexes(restored)], [2, [3, 4, 5, 6, 7, 8, 9]]);
  assertEquals(restored.snapshot?.index, 3);
});

Deno.test("journal: all writes fail after a failed flush", async () => {
  const disk = new SimulatedDisk();
  const journal = await open(disk);
  await journal.write([entry(1)]);
  disk.fail({ operation: "sync", code: "io" });
  await assertFails("journal_failed", () => journal.write([entry(2)]));
  await assertFails("journal_failed", () => journal.write([entry(2)]));
  assertEquals(indexes(await restart(disk)), [1]);
  await journal.close();
});

Deno.test("journal: an inconsistent record rejects its whole write", async () => {
  const disk = new SimulatedDisk();
  const journal = await open(disk);
  await journal.write([...entries(1, 4), snapshot(2)]);
  await assertFails("corrupt", () => journal.write([entry(5), entry(7)]));
  await assertFails("log_matching", () => journal.write([truncate(4, 2), truncate(2, 2)]));
  await assertFails("corrupt", () => journal.write([purge(3)]));
  await assertFails("lost_records", () => journal.write([{ kind: "commit_hint", index: 5 }]));
  await journal.write([entry(5), snapshot(1)]);
  const restored = await restart(disk);
  assertEquals([indexes(restored), restored.snapshot?.index], [[1, 2, 3, 4, 5], 2]);
});

Deno.test("journal: concurrent writes are refused", async () => {
  const disk = new SimulatedDisk();
  const journal = await open(disk);
  const first = journal.write([entry(1)]);
  await assertFails("journal_failed", () => journal.write([entry(2)]));
  await first;
  await journal.write([entry(2)]);
  assertEquals(indexes(await restart(disk)), [1, 2]);
});

Deno.test("journal: purges keep the log short, also across restarts", async () => {
  let disk = new SimulatedDisk();
  let peak = 0;
  for (let life = 0; life < 20; life++) {
    const journal = await open(disk, { segmentBytes: 1000 });
    assertEquals(journal.restored.entries.length, life === 0 ? 0 : 10);
    for (let last = 30 * life; last < 30 * (life + 1); last += 10) {
      await journal.write(entries(last + 1, last + 10));
      await journal.write([snapshot(last + 10), purge(last)]);
    }
    await journal.close();
    const log = disk.list("/data/log")!.filter((name) => name.endsWith(".log"));
    peak = Math.max(peak, log.length);
    assertEquals(disk.list("/data/snapshots")!.length, 2);
    disk = disk.afterCrash({ names: "lost", data: "lost" });
  }
  assert(peak <= 5, `${peak} segments`);
});

const newestFile = "/data/snapshots/00000000000000000004-00000000000000000001.snap";

Deno.test("journal: a damaged snapshot falls back to the previous one", async () => {
  const disk = new SimulatedDisk();
  const journal = await open(disk);
  await journal.write([...entries(1, 6), snapshot(2)]);
  await journal.write([snapshot(4), purge(1)]);
  const damaged = disk.bytes(newestFile);
  damaged[damaged.length - 8]! ^= 1;
  const rotten = disk.afterCrash({ names: "lost", data: "lost" });
  rotten.setBytes(newestFile, damaged);
  const again = await open(rotten);
  assertEquals(text(snapshotBody(again.restored.snapshot!)), "as of 2");
  assertEquals([again.restored.commitHint, indexes(again.restored)], [4, [2, 3, 4, 5, 6]]);
  await assertFails("corrupt", () => again.write([purge(3)]));
  await again.write([snapshot(3), purge(3)]);
  const after = await restart(rotten);
  assertEquals([after.snapshot?.index, indexes(after)], [3, [4, 5, 6]]);
  await journal.write([purge(3)]);
  const purged = disk.afterCrash({ names: "lost", data: "lost" });
  purged.setBytes(newestFile, damaged);
  await assertFails("corrupt", () => open(purged));
});

Deno.test("journal: snapshot files without a log are reported as data loss", async () => {
  const disk = new SimulatedDisk();
  await (await open(disk)).write([entry(1), snapshot(1)]);
  const left = new SimulatedDisk();
  await left.makeDirectory("/data/snapshots");
  const name = disk.paths().find((path) => path.endsWith(".snap"))!;
  left.setBytes(name, disk.bytes(name));
  await assertFails("lost_records", () => open(left));
});

Deno.test("journal: damage inside the log is refused and left as it is", async () => {
  const disk = new SimulatedDisk();
  const journal = await open(disk);
  await journal.write(entries(1, 5));
  await journal.close();
  const path = disk.paths().find((name) => name.endsWith(".log"))!;
  const damaged = disk.bytes(path);
  damaged[200]! ^= 1;
  disk.setBytes(path, damaged);
  for (let attempt = 0; attempt < 2; attempt++) {
    assertEquals((await assertRejects(() => open(disk), StorageError)).code, "corruption");
    assertEquals(disk.bytes(path), damaged);
  }
});

Deno.test("journal: works on a real disk", async () => {
  await using folder = await temporaryFolder();
  const disk = new RealDisk();
  const journal = await open(disk, { directory: folder.path, segmentBytes: 1000 });
  for (let last = 0; last < 100; last += 10) {
    await journal.write(entries(last + 1, last + 10));
    await journal.write([snapshot(last + 10), purge(last + 5)]);
  }
  await journal.close();
  const again = await open(disk, { directory: folder.path });
  assertEquals(indexes(again.restored), [96, 97, 98, 99, 100]);
  assertEquals(text(snapshotBody(again.restored.snapshot!)), "as of 100");
  await again.close();
});
