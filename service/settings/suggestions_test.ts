// Suggestions for unknown variable names.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { editDistance, suggest, unknownVariables } from "./suggestions.ts";

Deno.test("a variable that lacks a word is suggested before one with a misspelled letter", () => {
  const known = ["FELIX_A_B_C", "FELIX_A_C", "FELIX_A_D"];
  assertEquals(suggest("FELIX_A_C", ["FELIX_A_B_C", "FELIX_A_D"]), ["FELIX_A_B_C", "FELIX_A_D"]);
  assertEquals(suggest("FELIX_C_A", known), ["FELIX_A_C", "FELIX_A_D"], "two letters");
  assertEquals(suggest("FELIX_Q", known), []);
  assertEquals(suggest("FELIX", known), []);
});

Deno.test("Kubernetes service variables are not reported as unknown", () => {
  const names = ["SERVICE_HOST", "SERVICE_PORT_QUIC", "PORT", "PORT_5000_UDP_ADDR", "POTR"];
  const env = Object.fromEntries(names.map((name) => [`FELIX_BROKER_${name}`, "10.0.0.1"]));
  assertEquals(unknownVariables(env).map(({ name }) => name), ["FELIX_BROKER_POTR"]);
});

Deno.test("`editDistance` is exact for distances up to the given limit", async () => {
  assertEquals(editDistance("kitten", "sitting", 3), 3);
  assertEquals(editDistance("kitten", "sitting", 2) > 2, true);
  await fc.assert(fc.property(fc.string({ maxLength: 8 }), fc.string({ maxLength: 8 }), (a, b) => {
    const distance = editDistance(a, b, 20);
    assertEquals(distance, editDistance(b, a, 20));
    assertEquals(distance === 0, a === b);
    assertEquals(distance <= Math.max(a.length, b.length), true);
    const limited = editDistance(a, b, 2);
    assertEquals(limited <= 2 ? limited : 3, distance <= 2 ? distance : 3);
  }));
});
