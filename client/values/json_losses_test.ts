// What the default codec refuses (spec/client.md §21).

import { assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { Buffer } from "node:buffer";
import { runInNewContext } from "node:vm";
import { JSON_CODEC } from "./codec.ts";

class Money {
  readonly #cents = 5;

  cents(): number {
    return this.#cents;
  }
}

Deno.test("what JSON would empty is refused with its path, however far in it is", () => {
  const rows: [unknown, string][] = [
    [new Set([1]), "a Set"],
    [runInNewContext("new Map()"), "a Map"],
    [Object.assign(new Error("no"), { code: 7 }), "an Error"],
    [Buffer.from("a"), "a Buffer"],
    [Float32Array.of(1), "a Float32Array"],
    [new ArrayBuffer(1), "an ArrayBuffer"],
    [NaN, "NaN"],
    [-Infinity, "-Infinity"],
    [new Date(NaN), "an invalid Date"],
    [Promise.resolve(), "a Promise"],
    [/a/, "a RegExp"],
    [new Response(), "a Response"],
    [new Money(), "a Money"],
    [1n, "a bigint"],
    [() => {}, "a function"],
    [{ toJSON: () => new Set() }, "a Set"],
  ];
  for (const [value, what] of rows) {
    const data = { rows: [...Array(5000).fill({ n: 1 }), { list: [value] }] };
    assertThrows(() => JSON_CODEC.encode(data), TypeError, `data.rows.5000.list.0 is ${what},`);
  }
});

Deno.test("plain data, and what has its own JSON, is encoded as JSON encodes it", async () => {
  const others = [
    new Date(0),
    new URL("https://example.com"),
    new class Empty {}(),
    new class Point {
      x = 1;
    }(),
    { missing: undefined, method() {}, constructor: 1 },
    Object.create({ inherited: new Set() }),
  ];
  await fc.assert(fc.property(fc.jsonValue(), (value) => {
    assertEquals(JSON_CODEC.encode([value, others]), JSON.stringify([value, others]));
  }));
});

Deno.test("toJSON gets the name of its member, as it does from JSON.stringify", () => {
  const named = { toJSON: (name: string) => name.toUpperCase() };
  for (const value of [named, { id: named }, [named]]) {
    assertEquals(JSON_CODEC.encode(value), JSON.stringify(value));
  }
});
