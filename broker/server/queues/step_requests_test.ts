// Checks that the core and wire packages agree on the limits of jobs and their steps.

import * as wire from "@felix/wire";
import { WORKER_RESERVE_MS, WORKER_START_MS } from "@felix/wire/internal";
import { assert, assertEquals } from "@std/assert";
import { CHILD_ID_PREFIX, STEP_LIMITS } from "../../core/mod.ts";
import { REPORTED_MS, RESERVE_MS } from "../../core/queue/group/group.ts";

Deno.test("clients and the broker agree on step limits and child job ids", () => {
  assertEquals({ ...wire.JOB_LIMITS, ...STEP_LIMITS }, { ...wire.JOB_LIMITS });
  assertEquals(CHILD_ID_PREFIX, wire.CHILD_ID_PREFIX);
});

Deno.test("a broker waits longer for a prefetched job than its worker takes to report it", () => {
  assert(WORKER_RESERVE_MS < RESERVE_MS);
  assert(WORKER_RESERVE_MS + WORKER_START_MS < REPORTED_MS);
});
