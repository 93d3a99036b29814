// The core does not know the wire package, so both define the conventions of steps.

import * as wire from "@felix/wire";
import { assertEquals } from "@std/assert";
import { CHILD_ID_PREFIX, STEP_LIMITS } from "../../core/mod.ts";

Deno.test("clients and the broker agree on the limits of steps and the ids of children", () => {
  assertEquals({ ...wire.JOB_LIMITS, ...STEP_LIMITS }, { ...wire.JOB_LIMITS });
  assertEquals(CHILD_ID_PREFIX, wire.CHILD_ID_PREFIX);
});
