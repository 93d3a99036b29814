// When a schema's output counts as unchanged (spec/client.md §21).

import { assert } from "@std/assert";
import fc from "fast-check";
import { isPlainCopy, isSame } from "./same_content.ts";

Deno.test("a copy of plain data has the same content", async () => {
  await fc.assert(fc.property(fc.jsonValue(), fc.date({ noInvalidDate: true }), (data, at) => {
    const copy = structuredClone({ at, data, missing: undefined });
    assert(isSame({ data, at }, copy));
  }));
  assert(isPlainCopy({ list: [{ at: new Date(1) }] }, { list: [{ at: new Date(1) }] }));
});

Deno.test("a difference is found at any depth, and in dates and collections", () => {
  const wrappers: ((n: number) => unknown)[] = [
    (n) => ({ list: [{ n }] }),
    (n) => ({ [n]: 1 }),
    (n) => n === 0 ? {} : { n },
    (n) => Array(n).fill(0),
    (n) => new Date(n),
    (n) => new URL(`https://example.com/${n}`),
    (n) => new Set([n]),
    (n) => new Map([["n", n]]),
    (n) => Uint8Array.of(n),
  ];
  for (const wrap of wrappers) {
    for (const compare of [isSame, isPlainCopy]) {
      assert(!compare(wrap(0), wrap(1)) && !compare(wrap(1), wrap(0)), `${wrap}`);
    }
  }
});

Deno.test("a value whose JSON may have more than its members is no plain copy", () => {
  const value = Object.defineProperty({ n: 1 }, "toJSON", { value: () => ({ n: 1, secret: 2 }) });
  assert(!isPlainCopy(value, { n: 1 }));
});
