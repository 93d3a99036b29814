// A snapshot without its trimmed rows equals a snapshot of the remaining rows.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { encodeKeySnapshot, KeySnapshot, type SnapshotRow } from "./key_snapshot.ts";

const RANGE = { base: 0, next: 1000, generation: 0, timestampMicros: 1, payloadCrc: 7 };

function snapshotOf(rows: readonly SnapshotRow[], base: number): KeySnapshot {
  const encoding = encodeKeySnapshot({ ...RANGE, base }, 0, rows);
  for (;;) {
    const { done, value } = encoding.next();
    if (done) return KeySnapshot.decode(value!)!;
  }
}

Deno.test("S18: dropping the rows below an offset leaves exactly the other rows", async () => {
  const number = fc.nat(999);
  const key = fc.string({ unit: "grapheme", maxLength: 4 });
  const row = fc.record({
    key,
    offset: number,
    version: number,
    expiresAtMs: number,
    bytes: number,
  });
  const table = fc.uniqueArray(row, { selector: ({ key }) => key, maxLength: 100, size: "max" });
  await fc.assert(fc.property(table, number, (rows, base) => {
    const contents = (snapshot: KeySnapshot) => [
      snapshot.range,
      snapshot.rows,
      snapshot.liveBytes,
      snapshot.keyBytes(0, snapshot.rows),
      rows.map(({ key }) => snapshot.find(key)).map((at) =>
        at === -1 ? null : [
          snapshot.keyAt(at),
          snapshot.offsetAt(at),
          snapshot.versionAt(at),
          snapshot.expiryAt(at),
          snapshot.bytesAt(at),
        ]
      ),
    ];
    const dropped = snapshotOf(rows, 0);
    dropped.dropBelow(base);
    const remaining = rows.filter(({ offset }) => offset >= base);
    assertEquals(contents(dropped), contents(snapshotOf(remaining, base)));
  }));
});
