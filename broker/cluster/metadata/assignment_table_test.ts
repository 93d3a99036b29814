// How the table applies snapshots and changes, and when it needs a new snapshot.

import { assertEquals } from "@std/assert";
import { AssignmentTable } from "./assignment_table.ts";
import { assignmentOf, changeOf } from "../testing/cluster_fixture.ts";

const S = assignmentOf("s");

function start(next_seq = 5): AssignmentTable {
  const table = new AssignmentTable();
  table.applySnapshot({ items: [S], next_seq });
  table.changed.clear();
  return table;
}

const changedIn = (table: AssignmentTable) => [...table.changed.values()].map((key) => key.stream);

Deno.test("assignment table: a change from an older generation is ignored", () => {
  const table = start();
  const newer = assignmentOf("s", { generation: 3, leader: "b" });
  const older = assignmentOf("s", { generation: 2, leader: "c" });
  const page = { items: [changeOf(5, newer), changeOf(6, older)], next_seq: 7 };
  assertEquals(table.applyChanges(page), { hasMore: true });
  assertEquals(table.applyChanges({ items: [], next_seq: 7 }), { hasMore: false });
  assertEquals([table.get(S)?.leader, table.next, changedIn(table)], ["b", 7, ["s"]]);
});

Deno.test("assignment table: an unassigned shard is removed, and may come back", () => {
  const table = start();
  const gone = { seq: 5, op: "unassigned", key: S, assignment: null } as const;
  const again = assignmentOf("s", { generation: 9 });
  table.applyChanges({ items: [gone], next_seq: 6 });
  assertEquals([table.get(S), table.size, changedIn(table)], [undefined, 0, ["s"]]);
  table.applyChanges({ items: [changeOf(6, again)], next_seq: 7 });
  assertEquals(table.get(S), again);
});

Deno.test("assignment table: a gap or reset in the change feed requires a new snapshot", () => {
  assertEquals(new AssignmentTable().applyChanges({ items: [], next_seq: 0 }), "gap_in_history");
  const table = start();
  const page = { items: [changeOf(6, assignmentOf("s", { generation: 2 }))], next_seq: 7 };
  assertEquals(table.applyChanges(page), "gap_in_history");
  assertEquals(table.applyChanges({ items: [], next_seq: 6 }), "gap_in_history");
  assertEquals(table.applyChanges({ items: [], next_seq: 4 }), "sequence_reset");
  assertEquals([table.next, table.get(S), changedIn(table)], [5, S, []]);
});

Deno.test("assignment table: an older snapshot applies only if the change feed restarted", () => {
  const table = start();
  const t = assignmentOf("t");
  assertEquals(table.applySnapshot({ items: [t], next_seq: 4 }), false);
  assertEquals(table.applySnapshot({ items: [t], next_seq: 4 }, true), true);
  assertEquals([changedIn(table), [...table.values()]], [["s", "t"], [t]]);
});

Deno.test("assignment table: cached assignments are used until the first snapshot", () => {
  const table = new AssignmentTable();
  table.restore([S]);
  assertEquals([table.get(S), table.next], [S, null]);
  assertEquals(table.applySnapshot({ items: [], next_seq: 0 }), true);
  assertEquals(table.size, 0);
});
