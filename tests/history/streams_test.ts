// Each stream rule detects its own violations, and accepts valid histories that resemble them.

import { append, assertBreaks, assertGood, handed, leader, log, read, seen } from "./examples.ts";
import type { Append, Entry, StateRead } from "./entry.ts";

const unknown = { outcome: "unknown" } as const;
const refused = { outcome: "fail" } as const;
const appends = (values: string): Append[] =>
  [...values].map((value, at) => append(value, at * 10));

Deno.test("R1: detects a lost acknowledged record", () => {
  assertBreaks("R1", ...appends("abc"), ...log("ab"));
  assertBreaks("R1", append("a", 0, { shard: 0, offset: 0 }), append("b", 5, unknown), ...log("b"));
});

Deno.test("R1: ignores unknown outcomes and records removed by retention", () => {
  assertGood(append("a", 0), append("b", 5, unknown), append("c", 10, refused), ...log("a"));
  assertGood(
    append("a", 0, { shard: 0, offset: 6 }),
    append("b", 0),
    append("c", 5),
    ...log("c", 7),
  );
  // Retention cannot explain this loss: the append began after a retained record was acknowledged.
  assertBreaks("R1", append("a", 0), append("b", 5), ...log("a", 7));
  assertGood(...appends("ab"), ...log("b"), { kind: "leader only", object: "s" });
});

Deno.test("R2: detects a duplicated record", () => {
  assertBreaks("R2", append("a", 0, unknown), append("b", 0), ...log("aba"));
  assertBreaks("R2", append("a", 0), append("b", 0), read("a", 3, 9), ...log("ab", 4));
  const twice = [...seen("a", 1), ...seen("a", 2)];
  assertBreaks("R2", append("a", 0), read("", 0, 9, { records: twice }));
});

Deno.test("R2: allows many reads of one record", () => {
  assertGood(
    ...appends("ab"),
    read("ab", 0, 40),
    read("b", 1, 40),
    handed("ab", 0, 41),
    ...log("ab"),
  );
});

Deno.test("R3: detects reads that disagree with the final log", () => {
  const written = [append("a", 0), append("b", 0, unknown), append("c", 0, unknown)];
  assertBreaks("R3", ...written, read("ab", 0, 9), ...log("ac"));
  assertBreaks("R3", ...written, read("ab", 0, 9), ...log("a"));
  assertBreaks("R3", ...written, read("b", 3, 9), handed("c", 3, 9), ...log("a", 7));
  assertBreaks("R3", append("a", 0, { shard: 0, offset: 1 }), append("b", 0), ...log("ab"));
  const descending = [...seen("b", 1), ...seen("a", 0)];
  assertBreaks("R3", ...written, read("", 0, 9, { records: descending }), ...log("ab"));
});

Deno.test("R3: allows a Leader-consistency stream to lose records that were read", () => {
  const written = [append("a", 0), append("b", 0), append("c", 9)];
  assertGood(...written, read("ab", 0, 3), ...log("ac"), { kind: "leader only", object: "s" });
});

Deno.test("R4: detects records out of real-time order", () => {
  assertBreaks("R4", append("a", 0), append("b", 5), ...log("ba"));
  assertBreaks("R4", append("a", 0), append("b", 5, unknown), ...log("ba"));
});

Deno.test("R4: allows any log order for concurrent appends and those of unknown outcome", () => {
  assertGood(append("a", 0), append("b", 1), ...log("ba"));
  assertGood(append("a", 0, unknown), append("b", 5), ...log("ba"));
  const weak: Entry = { kind: "leader only", object: "s" };
  assertBreaks("R4", append("a", 0), append("b", 50), ...log("ba"), weak);
  assertGood(append("a", 0), append("b", 50), ...log("ba"), weak, leader("two", 2, 20));
});

Deno.test("R5: detects a record that no client wrote to the stream", () => {
  assertBreaks("R5", append("a", 0), ...log("az"));
  assertBreaks("R5", append("a", 0), append("b", 0, { ...unknown, object: "other" }), ...log("ab"));
  assertBreaks("R5", append("a", 5), read("a", 0, 0), ...log("a"));
});

Deno.test("R5: allows reading a record before its append is acknowledged", () => {
  assertGood(append("a", 0, { completedMs: 90 }), read("a", 0, 1), ...log("a"));
});

Deno.test("R6: detects a refused record in the log", () => {
  assertBreaks("R6", append("a", 0, refused), ...log("a"));
  assertGood(append("a", 0, refused), append("b", 5, unknown), ...log("b"));
});

Deno.test("R8: detects an atomic commit's state visible without its event, and the reverse", () => {
  const state = (value: string | null, version: number | null, invokedMs: number): StateRead => ({
    ...append("", invokedMs),
    kind: "state",
    shard: 0,
    key: "k",
    value,
    version,
  });
  const commits = [append("a", 0, { stateKey: "k" }), append("b", 5, { stateKey: "k" })];
  assertGood(...commits, state(null, null, 0), state("a", 0, 6), state("b", 1, 9), ...log("ab"));
  assertBreaks("R8", ...commits, state("b", 0, 6), ...log("ab"));
  assertBreaks("R8", ...commits, state("a", 0, 9), ...log("ab"));
  const late = append("b", 5, { ...unknown, stateKey: "k" });
  assertGood(
    commits[0]!,
    late,
    state("a", 0, 50),
    read("b", 1, 60),
    state("b", 1, 70),
    ...log("ab"),
  );
  assertBreaks("R8", commits[0]!, late, read("b", 1, 60), state("a", 0, 70), ...log("ab"));
});

Deno.test("R9: detects reordering and gaps in a producer's records", () => {
  const sent = (value: string, sequence: number, more: Partial<Append> = {}) =>
    append(value, 0, { sequence, shard: 0, ...more });
  assertBreaks("R9", sent("a", 0), sent("b", 1), ...log("ba"));
  assertBreaks("R9", sent("a", 0), sent("b", 1, unknown), sent("c", 2), ...log("ac"));
  assertGood(sent("a", 0), sent("b", 1), sent("c", 2, unknown), ...log("ab"));
  assertGood(sent("a", 0), sent("b", 0, { client: "b" }), sent("c", 1), ...log("bac"));
});

Deno.test("R10: detects unreported holes in the final log", () => {
  const [facts, first, , third] = log("abc");
  const written = [append("a", 0), append("c", 0)];
  assertBreaks("R10", ...written, facts!, first!, third!);
  assertGood(...written, facts!, first!, { ...third!, skippedBefore: 1 } as Entry);
  assertBreaks("R10", ...written, { ...facts!, end: 4 } as Entry, ...log("ac").slice(1));
});

Deno.test("R11: detects a subscriber that misses or repeats a record", () => {
  const written = [...appends("abc"), ...log("abc")];
  assertBreaks("R11", ...written, handed("a", 0, 40), handed("c", 2, 50));
  assertBreaks("R11", ...written, handed("ab", 0, 40), handed("bc", 1, 50));
  assertBreaks("R11", ...written, handed("bc", 1, 50, { from: 0 }));
  assertGood(...written, handed("a", 0, 40), handed("c", 2, 50, { lagged: true }));
  assertGood(...written, handed("bc", 1, 40), handed("bc", 1, 40, { client: "b" }));
});

Deno.test("a call that ends before it starts, or a reused value, makes a history malformed", () => {
  assertBreaks("malformed", append("a", 5, { completedMs: 4 }), ...log("a"));
  assertBreaks("malformed", append("a", 0), append("a", 5), ...log("a"));
});
