// The budget that the heap sets for counters, within the key memory.

import { assertEquals } from "@std/assert";
import { KeyAccount } from "./key_memory.ts";

Deno.test("only keys in the heap are limited by it, and closing returns both charges", () => {
  const memory = { budgetBytes: 1e9, usedBytes: 0, heap: { budgetBytes: 1e6, usedBytes: 0 } };
  const accounts = [new KeyAccount(memory), new KeyAccount(memory, true)];
  for (const account of accounts) account.set(1e6);
  assertEquals(accounts.map(({ isFull }) => isFull), [false, true]);
  for (const account of accounts) account.close();
  for (const account of accounts) account.set(1);
  assertEquals([memory.usedBytes, memory.heap.usedBytes], [0, 0]);
});
