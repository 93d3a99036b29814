// Values from another realm are treated like the client's own (spec/client.md §4, rule 5).

import { assertEquals } from "@std/assert";
import { runInNewContext } from "node:vm";
import { toBytes } from "./bytes.ts";
import { isBytes, isDate, isError, isMap, isPlain } from "./realm.ts";

Deno.test("built-in values are recognized whichever realm made them", () => {
  const source = "[new TypeError(), new Date(), new Uint8Array(1), new Map(), {}]";
  const values: object[] = runInNewContext(source);
  for (const [at, is] of [isError, isDate, isBytes, isMap, isPlain].entries()) {
    assertEquals(Array.from(values, (value) => is(value)), Array.from(values, (_, n) => n === at));
  }
  assertEquals(toBytes(runInNewContext("new ArrayBuffer(2)"), "test").length, 2);
});
