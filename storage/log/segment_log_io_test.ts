// The guarantees of an open log on a real disk: appends, reads, rolls, truncation, retention and
// errors (spec/storage.md §6-§12). Crash tests are in tests/simulation.

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { RealDisk } from "../disk/real_disk.ts";
import { RecordKind } from "../format/record.ts";
import type { LogRecord, NewRecord } from "../format/record.ts";
import {
  CorruptionError,
  OffsetMismatchError,
  StorageError,
  TrimmedError,
} from "../storage_error.ts";
import { countExpired } from "./retention_plan.ts";
import { SegmentLog } from "./segment_log.ts";
import type { LogSettings } from "./settings.ts";
import { environmentOn } from "./testing/environment_fixture.ts";

const text = (value: string) => new TextEncoder().encode(value);
const plain = (value: string): NewRecord => ({ payload: text(value) });
const texts = (records: LogRecord[]) =>
  records.map(({ payload }) => new TextDecoder().decode(payload));

const environment = (settings: Partial<LogSettings> = {}) =>
  environmentOn(new RealDisk(), settings);

/** Runs `body` with the directory of a log that does not exist yet. */
async function withFolder(body: (directory: string) => Promise<void>): Promise<void> {
  await using folder = await temporaryFolder();
  await body(`${folder.path}/log`);
}

/** Defines a test that runs in `withFolder`. */
function test(name: string, body: (directory: string) => Promise<void>): void {
  Deno.test(name, () => withFolder(body));
}

async function everything(log: SegmentLog): Promise<LogRecord[]> {
  const records: LogRecord[] = [];
  for (let next = log.base; next < log.readable;) {
    const page = await log.read(next, { maxBytes: 64 });
    assert(page.next > next, "a page moves on");
    records.push(...page.records);
    next = page.next;
  }
  return records;
}

test(
  "offsets are consecutive, and what is appended is read back after a reopen",
  async (directory) => {
    let nowMicros = 1_000;
    const settings = { segmentBytes: 200, indexSpacingBytes: 64 };
    const shared = { ...environment(settings), nowMicros: () => nowMicros };
    let log = await SegmentLog.open(shared, directory, "t/n/s/0");
    const written: string[] = [];
    for (let batch = 0; batch < 30; batch++) {
      const values = Array.from({ length: 1 + batch % 3 }, (_, at) => `${batch}.${at}`);
      nowMicros++;
      const { first, next } = await log.append(values.map(plain));
      assertEquals(first, written.length);
      written.push(...values);
      assertEquals(next, written.length);
      assertEquals(log.durable, next);
    }
    assert(log.segments > 5);
    const before = await everything(log);
    assertEquals(texts(before), written);
    assert(shared.openSegments.size <= 2, "what is read is let go of again");
    await log.close();
    log = await SegmentLog.open(shared, directory, "t/n/s/0");
    assertEquals(await everything(log), before);
    assertEquals((await log.append([plain("more")])).first, written.length);
    assertEquals(shared.counters.recoveryIndexRebuilds, 0);
    await log.close();
  },
);

test("a batch never spans segments; an oversized one gets its own", async (directory) => {
  const log = await SegmentLog.open(environment({ segmentBytes: 128 }), directory, "l");
  await log.append([plain("a")]);
  await log.append([plain("x".repeat(100)), plain("y".repeat(100))]);
  await log.append([plain("b")]);
  assertEquals(log.segments, 3);
  assertEquals((await everything(log)).length, 4);
  await log.close();
});

test("appends that wait for a roll keep their order", async (directory) => {
  const log = await SegmentLog.open(environment({ segmentBytes: 100 }), directory, "l");
  const values = Array.from({ length: 50 }, (_, at) => `value ${at}`);
  const staged = await Promise.all(values.map((value) => log.append([plain(value)])));
  assertEquals(staged.map(({ first }) => first), values.map((_, at) => at));
  assertEquals(texts(await everything(log)), values);
  await log.close();
});

test(
  "a read obeys its byte and record limits, but returns at least one record",
  async (directory) => {
    const log = await SegmentLog.open(environment(), directory, "l");
    await log.append(["aaaa", "bbbb", "cccc", "dddd"].map(plain));
    assertEquals(texts((await log.read(1, { maxBytes: 1 })).records), ["bbbb"]);
    assertEquals(texts((await log.read(0, { maxBytes: 5 })).records), ["aaaa", "bbbb"]);
    assertEquals(texts((await log.read(0, { maxRecords: 3 })).records).length, 3);
    assertEquals(texts((await log.read(1, { until: 3 })).records), ["bbbb", "cccc"]);
    assertEquals(await log.read(4), { records: [], next: 4 });
    assertEquals(await log.read(9), { records: [], next: 9 });
    await log.close();
  },
);

test("the log rolls to a newer segment version when a record needs it", async (directory) => {
  const shared = environment();
  let log = await SegmentLog.open(shared, directory, "l");
  const commit = { payload: text("c"), kind: RecordKind.commit };
  const tag = { producerId: 2n ** 60n, sequence: 3n, length: 2 };
  await log.append([commit]);
  assertEquals(log.segments, 1);
  await log.append([
    { payload: text("first"), tag },
    { payload: text("second"), kind: RecordKind.batchContinuation },
  ]);
  await log.close();
  log = await SegmentLog.open(shared, directory, "l");
  const records = await everything(log);
  assertEquals(records.map(({ kind }) => kind), [
    RecordKind.commit,
    RecordKind.batchStart,
    RecordKind.batchContinuation,
  ]);
  assertEquals(records[1]!.tag, tag);
  await log.close();
});

test("rejected operations change nothing", async (directory) => {
  const log = await SegmentLog.open(environment(), directory, "l");
  assertThrows(() => log.stage([]), StorageError, "no records");
  const huge = { length: 64 * 1024 * 1024 + 1 } as Uint8Array;
  const error = assertThrows(() => log.stage([plain("a"), { payload: huge }]), StorageError);
  assertEquals(error.code, "too_large");
  assertThrows(() => log.stage([plain("a")], 1), OffsetMismatchError);
  assertEquals(log.tail, 0);
  assertEquals((await log.append([plain("a")], 0)).first, 0);
  await log.close();
  await assertRejects(() => log.append([plain("b")]), StorageError, "closed");
  await assertRejects(() => log.read(0), StorageError, "closed");
  await log.close();
});

test("an out-of-range setting is rejected with an error that names it", async (directory) => {
  const open = () => SegmentLog.open(environment({ segmentBytes: 0 }), directory, "l");
  await assertRejects(open, StorageError, "segmentBytes");
});

test(
  "if segments are smaller than a record, each record gets its own segment",
  async (directory) => {
    const log = await SegmentLog.open(environment({ segmentBytes: 1 }), directory, "l");
    for (const text of ["a", "b", "c"]) await log.append([plain(text)]);
    assertEquals((await everything(log)).map(({ offset }) => offset), [0, 1, 2]);
    await log.trimBefore(2);
    assertEquals(log.base, 2);
    await log.close();
  },
);

test("trimming removes the oldest whole sealed segments", async (directory) => {
  const shared = environment({ segmentBytes: 100 });
  let log = await SegmentLog.open(shared, directory, "l");
  for (let at = 0; at < 10; at++) await log.append([plain(`value number ${at}`)]);
  await log.trimBefore(5);
  const { base } = log;
  assert(base > 0 && base <= 5);
  const error = await assertRejects(() => log.read(0), TrimmedError);
  assertEquals([error.requested, error.oldest], [0, base]);
  assertEquals((await everything(log))[0]!.offset, base);
  await log.close();
  log = await SegmentLog.open(shared, directory, "l");
  assertEquals(log.base, base);
  await log.trimBefore(Infinity);
  assertEquals(log.segments, 1);
  await log.close();
});

Deno.test("size and age retention remove the oldest segments, never the active", () => {
  const sealed = [10, 20, 30].map((time) => ({
    bytes: 100,
    newestTimestampMicros: time,
    latestMicros: time,
  }));
  assertEquals(countExpired(sealed, 50, {}, 1e9), 0);
  assertEquals(countExpired(sealed, 50, { maxBytes: 350 }, 0), 0);
  assertEquals(countExpired(sealed, 50, { maxBytes: 349 }, 0), 1);
  assertEquals(countExpired(sealed, 50, { maxBytes: 1 }, 0), 3);
  assertEquals(countExpired(sealed, 50, { maxAgeMicros: 5 }, 15), 0);
  assertEquals(countExpired(sealed, 50, { maxAgeMicros: 5 }, 16), 1);
  assertEquals(countExpired(sealed, 50, { maxAgeMicros: 5 }, 99), 3);
  const unknown = [{ bytes: 100, newestTimestampMicros: 0, latestMicros: 0 }];
  assertEquals(countExpired(unknown, 0, { maxAgeMicros: 5 }, 99), 0);
});

Deno.test("retention limits hold for any segment size, even on an idle log", async () => {
  for (const policy of [{ maxBytes: 1_000_000 }, { maxAgeMicros: 1_000_000 }]) {
    await withFolder(async (directory) => {
      let nowMicros = 1_000_000;
      const shared = { ...environment(), nowMicros: () => nowMicros };
      let log = await SegmentLog.open(shared, directory, "l");
      const append = async () => await log.append([{ payload: new Uint8Array(50_000) }]);
      for (let at = 0; at < 100; at++) {
        nowMicros += 50_000;
        await append();
        if (at % 4 === 0) await log.retain(policy, nowMicros);
      }
      const { bytes, base } = log;
      assert(bytes > 700_000 && bytes < 1_600_000 && base > 0, `${bytes} bytes from ${base} on`);
      await log.close();
      log = await SegmentLog.open(shared, directory, "l");
      nowMicros += 9_000_000;
      for (let pass = 0; pass < 2; pass++) await log.retain(policy, nowMicros);
      assert("maxBytes" in policy ? log.bytes <= 1_000_000 : log.base === 100, `${log.bytes}`);
      await append();
      assertEquals([log.tail, log.segments < 12], [101, true]);
      await log.close();
    });
  }
});

test("lowering the size limit retains the newest records, even during reads", async (directory) => {
  const shared = environment();
  let log = await SegmentLog.open(shared, directory, "l");
  const values = Array.from({ length: 4000 }, (_, at) => `${at}`.padEnd(1000));
  await log.append(values.map((value) => plain(value)));
  let isRetaining = true;
  const reading = (async () => {
    while (isRetaining) assertEquals(texts((await log.read(3500)).records), values.slice(3500));
  })();
  let freed = 0;
  const before = log.bytes;
  for (let pass = 0; pass < 2; pass++) freed += await log.retain({ maxBytes: 1_000_000 }, 0);
  isRetaining = false;
  await reading;
  const { base, bytes } = log;
  assert(bytes >= 875_000 && bytes <= 1_000_000 && freed >= before - bytes, `${bytes} bytes`);
  await assertRejects(() => log.read(base - 1), TrimmedError);
  await log.close();
  log = await SegmentLog.open(shared, directory, "l");
  assertEquals(texts(await everything(log)), values.slice(base));
  await log.close();
});

Deno.test("a truncation at any offset leaves exactly the records before it", async () => {
  for (let cut = 0; cut <= 10; cut++) {
    await withFolder(async (directory) => {
      const shared = environment({ segmentBytes: 100, indexSpacingBytes: 1 });
      let log = await SegmentLog.open(shared, directory, "l");
      for (let at = 0; at < 10; at++) await log.append([plain(`value ${at}`)]);
      await log.truncate(cut);
      const retained = Array.from({ length: cut }, (_, at) => `value ${at}`);
      assertEquals(texts(await everything(log)), retained);
      assertEquals((await log.append([plain("new")])).first, cut);
      await log.close();
      log = await SegmentLog.open(shared, directory, "l");
      assertEquals(texts(await everything(log)), [...retained, "new"]);
      await log.close();
    });
  }
});

test("a read during a truncation waits for it to finish", async (directory) => {
  const shared = environment({ segmentBytes: 100 });
  const log = await SegmentLog.open(shared, directory, "l");
  for (let at = 0; at < 10; at++) await log.append([plain(`value ${at}`)]);
  const syncDirectory = shared.disk.syncDirectory.bind(shared.disk);
  const reads: Promise<{ next: number }>[] = [];
  let removed = 0;
  shared.disk.syncDirectory = (path) => {
    // Read in mid-truncation: the last two segments are gone, but the tail has not moved yet.
    if (++removed === 2) reads.push(log.read(7), log.readRun(7));
    return syncDirectory(path);
  };
  await log.truncate(3);
  assertEquals((await Promise.all(reads)).map(({ next }) => next), [7, 7]);
  await log.close();
});

test("a reset restarts the log at another offset", async (directory) => {
  const shared = environment({ segmentBytes: 100 });
  let log = await SegmentLog.open(shared, directory, "l");
  for (let at = 0; at < 5; at++) await log.append([plain(`value ${at}`)]);
  await log.reset(100);
  assertEquals([log.base, log.tail, log.durable], [100, 100, 100]);
  await log.append([plain("hundred")]);
  await assertRejects(() => log.truncate(99), StorageError, "cannot truncate");
  await log.close();
  log = await SegmentLog.open(shared, directory, "l");
  assertEquals((await everything(log)).map(({ offset }) => offset), [100]);
  await log.close();
});

test("a damaged or missing index file does not affect reads", async (directory) => {
  const shared = environment({ segmentBytes: 300, indexSpacingBytes: 1 });
  let log = await SegmentLog.open(shared, directory, "l");
  for (let at = 0; at < 20; at++) await log.append([plain(`value ${at}`)]);
  const before = await everything(log);
  await log.close();
  const path = `${directory}/00000000000000000001.index`;
  const good = Deno.readFileSync(path);
  const garbled: Uint8Array[] = [new Uint8Array(0), good.subarray(0, good.length - 5)];
  for (let at = 0; at < good.length; at++) {
    const bytes = good.slice();
    bytes[at]! ^= 0x15;
    garbled.push(bytes);
  }
  for (const bytes of garbled) {
    Deno.writeFileSync(path, bytes);
    log = await SegmentLog.open(shared, directory, "l");
    assertEquals(await everything(log), before);
    for (const { offset } of before) {
      assertEquals((await log.read(offset, { maxBytes: 1 })).records[0], before[offset]);
    }
    await log.close();
  }
  Deno.removeSync(path);
  log = await SegmentLog.open(shared, directory, "l");
  assertEquals(await everything(log), before);
  assertEquals(Deno.readFileSync(path), good, "a rebuilt index has the same bytes");
  await log.close();
});

test("reading a flipped byte in a sealed segment reports its location", async (directory) => {
  const shared = environment({ segmentBytes: 300, indexSpacingBytes: 1 });
  let log = await SegmentLog.open(shared, directory, "t/n/s/0");
  for (let at = 0; at < 20; at++) await log.append([plain(`value ${at}`)]);
  await log.close();
  const path = `${directory}/00000000000000000000.log`;
  const bytes = Deno.readFileSync(path);
  bytes[32 + 28]! ^= 1;
  Deno.writeFileSync(path, bytes);
  log = await SegmentLog.open(shared, directory, "t/n/s/0");
  const error = await assertRejects(() => log.read(0), CorruptionError);
  assertEquals([error.kind, error.segment, error.position], ["RecordChecksum", 0, 32]);
  assertEquals((await log.read(1, { maxBytes: 1 })).records[0]!.offset, 1);
  await log.close();
  const careful = environment({ verifyAllOnOpen: true });
  await assertRejects(() => SegmentLog.open(careful, directory, "t/n/s/0"), CorruptionError);
});

test("nextChange resolves on the next append, or when the log closes", async (directory) => {
  const log = await SegmentLog.open(environment(), directory, "l");
  const change = log.nextChange();
  await log.append([plain("a")]);
  await change;
  const closed = log.nextChange();
  await log.close();
  await closed;
});

test(
  "waiting for an fsync of truncated records fails, even if offsets are reused",
  async (directory) => {
    const log = await SegmentLog.open(environment({ fsync: "on_commit" }), directory, "log");
    const refused = (commit: Promise<void>) =>
      assertRejects(() => commit, StorageError, "truncated");
    await log.append([plain("kept")]);

    const late = await log.stage([plain("a"), plain("b")]);
    await log.truncate(1);
    await refused(log.commit(late));

    // A commit for removed records must fail, even after new records are appended in their place.
    for (const cut of [() => log.truncate(1), () => log.reset(100)]) {
      const staged = await log.stage([plain("a"), plain("b")]);
      const cutting = cut();
      const waiting = refused(log.commit(staged));
      await Promise.all([cutting, log.append([plain("x"), plain("y"), plain("z")]), waiting]);
    }
    assertEquals(texts(await everything(log)), ["x", "y", "z"]);
    await log.close();
  },
);

test("readSome rejects if the records it should read were truncated", async (directory) => {
  const log = await SegmentLog.open(environment(), directory, "log");
  await log.append([plain("a"), plain("b")]);
  const { next } = await log.readSome(0, { maxRecords: 1 });
  await log.truncate(1);
  await assertRejects(() => log.readSome(next, { until: 2 }), StorageError, "truncated");
  await log.close();
});
