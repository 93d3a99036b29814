// Which consistency the dialogs of a stream send.

import { assertEquals } from "@std/assert";
import { initialConsistency, namedConsistency } from "./consistency.ts";

Deno.test("the edit dialog leaves the consistency of a single replica to the control plane", () => {
  const sent = (replicationFactor: number) =>
    namedConsistency(initialConsistency({ replicationFactor, consistency: "leader" }));
  assertEquals(sent(1), {});
  assertEquals(sent(3), { consistency: "leader" });
});
