// The core and wire packages each define the limits of job steps; this checks that they agree.

import * as wire from "@felix/wire";
import { assertEquals } from "@std/assert";
import { CHILD_ID_PREFIX, STEP_LIMITS } from "../../core/mod.ts";

Deno.test("clients and the broker agree on step limits and child job ids", () => {
  assertEquals({ ...wire.JOB_LIMITS, ...STEP_LIMITS }, { ...wire.JOB_LIMITS });
  assertEquals(CHILD_ID_PREFIX, wire.CHILD_ID_PREFIX);
});
