// The encoding of a job's entries.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { decodeSteps, encodeStep } from "./step_format.ts";

Deno.test("an entry comes back once, whatever its name", async () => {
  const names = fc.string({ unit: "grapheme", minLength: 1 });
  await fc.assert(fc.property(names, fc.uint8Array(), (name, data) => {
    const entry = { kind: "failed", name, at: 1, data } as const;
    const bytes = encodeStep(entry);
    assertEquals(decodeSteps([bytes, bytes]), [entry]);
  }));
});

Deno.test("an entry that 0.11.0 stored with its name in `of` has that name", () => {
  const stored = new TextEncoder().encode('{"kind":"failed","name":"","at":1,"of":"charge"}\n');
  assertEquals(decodeSteps([stored]).map(({ name }) => name), ["charge"]);
});
