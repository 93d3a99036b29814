// Which schemas count as unstable (spec/client.md §21).

import { assertEquals, assertMatch } from "@std/assert";
import fc from "fast-check";
import { encode, JSON_CODEC } from "./codec.ts";
import { instabilityOf } from "./unstable_schema.ts";
import type { JobCodec, JobSchema } from "./value_types.ts";

function examine<Input>(
  parse: (value: Input) => unknown,
  value: Input,
  codec: JobCodec = JSON_CODEC,
): string | null {
  const validate = (value: unknown) => ({ value: parse(value as Input) });
  const payload = encode(codec, value, "test");
  const output = parse(codec.decode(payload) as Input);
  return instabilityOf({ "~standard": { validate } }, codec, payload, output);
}

const WITH_NONCE: JobCodec = {
  encode: (value) => JSON.stringify([crypto.randomUUID(), value]),
  decode: (bytes) => (JSON_CODEC.decode(bytes) as unknown[])[1],
};

Deno.test("a schema that leaves its own output alone is stable, with any codec", async () => {
  const parse = ({ data, at }: { data: unknown; at: string | Date }) => ({
    unit: "piece",
    at: new Date(at),
    missing: undefined,
    describe: () => "a method",
    data,
  });
  await fc.assert(fc.property(fc.jsonValue(), fc.date({ noInvalidDate: true }), (data, at) => {
    for (const codec of [JSON_CODEC, WITH_NONCE]) {
      assertEquals(examine(parse, { data, at }, codec), null);
    }
  }));
});

Deno.test("a difference is found at any depth, and in dates and collections", () => {
  const wrappers: ((n: number) => unknown)[] = [
    (n) => ({ list: [{ n }] }),
    (n) => new Date(n),
    (n) => new Set([n]),
    (n) => new Map([["n", n]]),
    (n) => Uint8Array.of(n),
  ];
  for (const wrap of wrappers) {
    let next = 0;
    assertMatch(examine(() => wrap(next++), null)!, /another result each time/);
  }
  assertMatch(examine((list) => [...list, 0], [1])!, /changes its own output/);
});

Deno.test("an output that cannot be written back is not reported", () => {
  assertEquals(examine(BigInt, "7"), null);
  assertEquals(examine((text) => text.split(","), "a,b"), null);
  const results = [() => ({ issues: [] }), () => Promise.reject(new Error("down"))];
  for (const validate of results) {
    const schema: JobSchema<unknown> = { "~standard": { validate } };
    assertEquals(instabilityOf(schema, JSON_CODEC, encode(JSON_CODEC, "7", "test"), 7), null);
  }
});
