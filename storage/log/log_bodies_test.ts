// `readBodies` returns the same reader-visible data as `read`, for all record kinds, sizes,
// segments and limits (spec/storage.md §3.3, §9).

import { assert, assertEquals, assertRejects } from "@std/assert";
import fc from "fast-check";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { encodeCommitBody } from "../format/commit_body.ts";
import { BODY_HEADROOM_BYTES, RecordKind } from "../format/record.ts";
import type { NewRecord } from "../format/record.ts";
import { CorruptionError, StorageError, TrimmedError } from "../storage_error.ts";
import { payloadsOf } from "./testing/body_fixture.ts";
import { environmentOn } from "./testing/environment_fixture.ts";
import type { LogBody } from "./log_bodies.ts";
import { SegmentLog } from "./segment_log.ts";
import type { LogSettings } from "./settings.ts";

const SHAPE = { maxRecords: 4, maxBytes: 300 };

function open(disk: SimulatedDisk, settings: Partial<LogSettings> = {}) {
  return SegmentLog.open(environmentOn(disk, settings), "/log", "l");
}

/** Reads pages up to `until`, checking that each makes progress and respects the limits. */
async function bodiesOf(log: SegmentLog, from: number, maxBytes: number, until = log.tail) {
  const bodies: LogBody[] = [];
  for (let next = from; next < until;) {
    const page = await log.readBodies(next, { maxBytes, until }, SHAPE);
    assert(page.next > next && page.next <= until, "a page moves on, not past its end");
    for (const { count, payloadBytes, storage } of page.bodies) {
      assert(count >= 1 && count <= SHAPE.maxRecords);
      assert(count === 1 || payloadBytes <= SHAPE.maxBytes);
      assertEquals(storage.length, BODY_HEADROOM_BYTES + 4 * count + payloadBytes);
      // Writing to the headroom must not overwrite another body.
      storage.fill(0xee, 0, BODY_HEADROOM_BYTES);
    }
    bodies.push(...page.bodies);
    next = page.next;
  }
  return bodies;
}

const seen = (bodies: readonly LogBody[]) =>
  bodies.flatMap(({ first, storage }) =>
    payloadsOf(storage, BODY_HEADROOM_BYTES).map((payload, at) => ({ offset: first + at, payload }))
  );

/** Builds an append whose record kind is selected by `kind`. */
function appendOf(kind: number, payload: Uint8Array): NewRecord[] {
  if (kind === 0) return [{ payload: new Uint8Array(8), kind: RecordKind.generationStart }];
  if (kind === 1) {
    const operations = [{ op: "put", key: "k", value: payload }] as const;
    return [{ payload: encodeCommitBody({ event: payload, operations }), kind: RecordKind.commit }];
  }
  if (kind > 2) return [{ payload }];
  const tag = { producerId: 1n, sequence: 0n, length: 2 };
  return [{ payload, tag }, { payload, kind: RecordKind.batchContinuation }];
}

Deno.test("`readBodies` returns the same payloads as `read`, across segments", async () => {
  const one = fc.tuple(
    fc.nat(6),
    fc.oneof(
      fc.uint8Array({ maxLength: 90 }),
      fc.constant(new Uint8Array(9000).fill(7)),
    ),
  );
  await fc.assert(
    fc.property(
      fc.array(one, { minLength: 1, maxLength: 30 }),
      fc.integer({ min: 100, max: 30_000 }),
      fc.integer({ min: 1, max: 20_000 }),
      fc.nat(),
      async (appends, segmentBytes, maxBytes, from) => {
        const log = await open(new SimulatedDisk(), { segmentBytes, indexSpacingBytes: 100 });
        const expected: { offset: number; payload: Uint8Array }[] = [];
        for (const [kind, payload] of appends) {
          const { first, next } = await log.append(appendOf(kind, payload));
          if (kind === 0) continue;
          for (let offset = first; offset < next; offset++) expected.push({ offset, payload });
        }
        const start = from % log.tail;
        const until = start + 1 + (from >> 3) % (log.tail - start);
        const wanted = expected.filter(({ offset }) => offset >= start && offset < until);
        assertEquals(seen(await bodiesOf(log, start, maxBytes, until)), wanted);
        await log.close();
      },
    ),
    { numRuns: 100 },
  );
});

Deno.test("records that span a read window boundary are read in full", async () => {
  const log = await open(new SimulatedDisk());
  const payloads = Array.from({ length: 1200 }, (_, at) => new Uint8Array(3000).fill(at));
  await log.append(payloads.map((payload) => ({ payload })));
  const wanted = payloads.map((payload, offset) => ({ offset, payload }));
  assertEquals(seen(await bodiesOf(log, 0, 1 << 20)), wanted);
  await log.close();
});

Deno.test("reads report the location of damage, and trimmed offsets", async () => {
  const disk = new SimulatedDisk();
  const log = await open(disk, { segmentBytes: 400 });
  const stage = (size: number) => log.append([{ payload: new Uint8Array(size) }]);
  for (const size of [100, 100, 300, 300]) await stage(size);
  await log.append([{ payload: new Uint8Array(3), kind: RecordKind.commit }]);
  const path = disk.paths().find((path) => path.endsWith(".log"))!;
  for (const at of [32, 55, 56, 70, 160, 180, 200]) {
    const file = disk.open(path, "write");
    const byte = new Uint8Array(1);
    file.readSync(byte, at);
    file.write(Uint8Array.of(byte[0]! ^ 1), 0, 1, at);
    await assertRejects(() => bodiesOf(log, 0, 1 << 20), CorruptionError);
    file.write(byte, 0, 1, at);
    file.close();
  }
  const error = await assertRejects(() => log.readBodies(4, {}, SHAPE), StorageError);
  assertEquals(error.code, "corruption");
  assertEquals(await log.readBodies(log.tail, {}, SHAPE), { bodies: [], next: log.tail });
  await log.trimBefore(2);
  await assertRejects(() => log.readBodies(0, {}, SHAPE), TrimmedError);
  await log.close();
  assertEquals(
    (await assertRejects(() => log.readBodies(3, {}, SHAPE), StorageError)).code,
    "closed",
  );
});
