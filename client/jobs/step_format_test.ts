// The encoding of a job's entries.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { decodeSteps, encodeStep } from "./step_format.ts";

Deno.test("an entry comes back once, whatever its name, also if that is hidden", async () => {
  const names = fc.string({ unit: "grapheme", minLength: 1 });
  await fc.assert(fc.property(names, fc.uint8Array(), fc.boolean(), (name, data, hidesName) => {
    const entry = { kind: "failed", name, at: 1, data } as const;
    const bytes = encodeStep(entry, hidesName);
    assertEquals(decodeSteps([bytes, bytes]), [entry]);
  }));
});
