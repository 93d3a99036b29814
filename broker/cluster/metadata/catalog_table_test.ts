// Tests that a stream counts as deleted only if the change feed says so, because a deletion removes
// files.

import { assertEquals } from "@std/assert";
import { CatalogTable } from "./catalog_table.ts";

const key = { tenant_id: "t1", namespace: "ns", stream: "s" };
const life = (incarnation: number) => ({ ...key, incarnation });
const change = (seq: number, stream: object | null) => ({ seq, key, stream });

Deno.test("catalog: a stream's deletion is reported even if its name is reused at once", () => {
  const table = new CatalogTable("stream");
  table.applySnapshot({ items: [life(1)], next_seq: 0 });
  table.applyChanges({ items: [change(0, null), change(1, life(2))], next_seq: 2 });
  assertEquals(table.takeDeleted(), [life(1)]);
  assertEquals([table.takeDeleted(), table.get(key)], [[], life(2)]);
});

Deno.test("catalog: a stream replaced by a metadata snapshot is not reported as deleted", () => {
  const table = new CatalogTable("stream");
  table.applySnapshot({ items: [life(1)], next_seq: 5 });
  table.applySnapshot({ items: [life(2)], next_seq: 0 }, true);
  assertEquals([table.takeDeleted(), table.get(key)], [[], life(2)]);
});
