// One small example for each replay rule and each rejected record, also for a journal whose head
// was deleted.

import { assertEquals, assertThrows } from "@std/assert";
import { NO_CONFIGURATION } from "../core/configuration.ts";
import { RaftError } from "../raft_error.ts";
import type { RaftCode } from "../raft_error.ts";
import { checkWhole, emptyState, fold, lastIndex } from "./fold.ts";
import type { JournalState } from "./fold.ts";
import type { StoredRecord } from "./record_codec.ts";

const data = new Uint8Array(0);
const entry = (index: number, term = 1): StoredRecord => ({
  kind: "entry",
  entry: { index, term, kind: 0, data },
});
const truncate = (from: number, term = 2): StoredRecord => ({ kind: "truncate", from, term });
const hardState = (term: number, vote: number): StoredRecord => ({
  kind: "hard_state",
  term,
  vote,
});
const hint = (index: number): StoredRecord => ({ kind: "commit_hint", index });
const purge = (index: number, term = 1): StoredRecord => ({ kind: "purge", upTo: { index, term } });
const snapshot = (index: number, term = 1): StoredRecord => ({
  kind: "snapshot",
  snapshot: { index, term, configuration: NO_CONFIGURATION, fileBytes: 1, checksum: 1 },
});
const meta = (journalId = "a"): StoredRecord => ({
  kind: "meta",
  meta: { clusterId: "c", memberId: 1, genesis: null, journalId },
});

function foldAll(records: readonly StoredRecord[], headless = false): JournalState {
  const state = records.reduce(fold, emptyState(headless));
  checkWhole(state);
  return state;
}

/** Replays `records` and lists, as `index/term`, the last purged position and each entry. */
function held(records: readonly StoredRecord[], headless = false): string {
  const { before, entries } = foldAll(records, headless);
  return [before, ...entries].map(({ index, term }) => `${index}/${term}`).join(" ");
}

const four = [meta(), entry(1), entry(2), entry(3), entry(4)];

Deno.test("journal fold: replays entries, conflicts, snapshots and purges", () => {
  assertEquals(held([meta()]), "0/0");
  assertEquals(held(four), "0/0 1/1 2/1 3/1 4/1");
  assertEquals(held([...four, truncate(3), entry(3, 2)]), "0/0 1/1 2/1 3/2");
  assertEquals(held([...four, truncate(5)]), "0/0 1/1 2/1 3/1 4/1");
  assertEquals(held([...four, snapshot(3)]), "0/0 1/1 2/1 3/1 4/1");
  assertEquals(held([...four, snapshot(3), purge(2)]), "2/1 3/1 4/1");
  assertEquals(held([...four, snapshot(3), purge(2), purge(1)]), "2/1 3/1 4/1");
  assertEquals(held([...four, snapshot(3, 2), entry(4, 2)]), "3/2 4/2");
  assertEquals(held([...four, snapshot(9, 2), entry(10, 2)]), "9/2 10/2");
});

Deno.test("journal replay finds the Raft log's first index after old segments were deleted", () => {
  const told = [meta(), snapshot(8), purge(6)];
  assertEquals(held([entry(7), entry(8), ...told, entry(9)], true), "6/1 7/1 8/1 9/1");
  assertEquals(held([meta(), snapshot(6), purge(6), entry(7)], true), "6/1 7/1");
  // Entry 9 is discarded by the truncation, and the entries before it were in deleted segments.
  assertEquals(
    held([entry(9), truncate(7), entry(7, 2), ...told.slice(0, 1), snapshot(6), purge(6)], true),
    "6/1 7/2",
  );
  // Entries 5 and 6, which followed the first snapshot, were in segments that are now deleted.
  assertEquals(held([snapshot(4), entry(7), entry(8), ...told], true), "6/1 7/1 8/1");
  assertEquals(held([snapshot(4), purge(2), entry(7), entry(8), ...told], true), "6/1 7/1 8/1");
});

Deno.test("journal fold: the latest vote and metadata records win", () => {
  const state = foldAll([
    ...four,
    hardState(1, 0),
    hardState(1, 2),
    hardState(1, 2),
    hardState(3, 0),
    hint(3),
    hint(2),
    { kind: "vote_withheld", withheld: true },
  ]);
  const { term, vote, commitHint, voteWithheld } = state;
  assertEquals([term, vote, commitHint, voteWithheld, lastIndex(state)], [3, 0, 3, true, 4]);
});

Deno.test("journal fold: inconsistent records are rejected", () => {
  const refused: [string, RaftCode, StoredRecord[], boolean?][] = [
    ["nobody's journal", "corrupt", [entry(1)]],
    ["another journal", "corrupt", [meta("a"), meta("b")]],
    ["a first entry that is not the first", "corrupt", [meta(), entry(2)]],
    ["an entry twice", "corrupt", [...four, entry(4)]],
    ["a hole", "corrupt", [...four, entry(6)]],
    ["void behind the end", "corrupt", [...four, truncate(6)]],
    ["a term that goes back", "corrupt", [meta(), hardState(2, 0), hardState(1, 0)]],
    ["another vote in a term", "corrupt", [meta(), hardState(2, 1), hardState(2, 3)]],
    ["a vote taken back", "corrupt", [meta(), hardState(2, 1), hardState(2, 0)]],
    ["a purge of what no snapshot holds", "corrupt", [...four, snapshot(2), purge(3)]],
    ["a purge behind the end", "corrupt", [...four, snapshot(4), purge(5)]],
    ["a purge of another entry", "corrupt", [...four, snapshot(4), purge(3, 2)]],
    ["void below the hint", "log_matching", [...four, hint(3), truncate(3)]],
    ["void below the snapshot", "log_matching", [...four, snapshot(3), truncate(3)]],
    ["committed entries that are missing", "lost_records", [...four, hint(5)]],
    ["a begin that was removed and not told", "corrupt", [meta(), entry(7)], true],
    ["a begin that no snapshot holds", "corrupt", [entry(7), meta(), purge(6)], true],
    ["a hole at the begin", "corrupt", [meta(), snapshot(6), purge(6), entry(8)], true],
  ];
  for (const [name, code, records, headless] of refused) {
    const error = assertThrows(() => foldAll(records, headless), RaftError);
    assertEquals(error.code, code, name);
  }
});
