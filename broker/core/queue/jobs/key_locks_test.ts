// Operations that share a key take turns; others do not wait.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { KeyLocks } from "./key_locks.ts";

Deno.test("operations on a key run one at a time, in the order of their calls", async () => {
  const operation = fc.record({
    keys: fc.array(fc.constantFrom("a", "b", "c", "d"), { maxLength: 3 }),
    gap: fc.nat(12),
    turns: fc.nat(12),
  });
  const pause = async (turns: number) => {
    for (let turn = 0; turn < turns; turn++) await null;
  };
  await fc.assert(fc.property(fc.array(operation), fc.boolean(), async (operations, asks) => {
    const locks = new KeyLocks();
    const [ended, runs] = [new Set<number>(), [] as Promise<void>[]];
    for (const [index, { keys, gap, turns }] of operations.entries()) {
      await pause(gap);
      runs.push(locks.run(keys, async () => {
        for (const [earlier, other] of operations.slice(0, index).entries()) {
          assert(ended.has(earlier) || !other.keys.some((key) => keys.includes(key)));
        }
        await pause(turns);
        if (asks) assert(keys.every((key) => locks.has(key)));
        ended.add(index);
      }));
    }
    await Promise.all(runs);
    assertEquals(["a", "b", "c", "d"].filter((key) => locks.has(key)), []);
  }));
});
