// What the broker makes of a request to store jobs.

import { assertEquals, assertRejects } from "@std/assert";
import type { JobAddMessage } from "@felix/wire";
import { GroupRefused, type NewJob, termsIn } from "../../core/mod.ts";
import { featureRefusal } from "../record_forms.ts";
import { REQUESTS } from "../request_table.ts";
import type { JournalCall } from "../request_types.ts";
import { nameNewJobs } from "./job_identity.ts";
import { add, putSchedule } from "./job_requests.ts";

const JOB: JobAddMessage["jobs"][0] = { payload: new Uint8Array(0), expires_in_ms: 5n };

Deno.test("jobs get terms and origins in a cluster that has enabled no feature", async () => {
  const stored: NewJob[] = [];
  const store = (_: string, __: object, job: NewJob) => stored.push(job);
  const call = {
    context: { settings: {}, cluster: { features: new Set() }, wallMs: () => 0, nowMs: () => 0 },
    client: { grants: {} },
    shard: { stream: { definition: { incarnation: 36 } } },
    groups: { upserts: { put: store }, jobs: { ledger: { origins: {} } } },
  } as unknown as JournalCall;
  await putSchedule({ name: "s", rule: { every_ms: 100n }, job: JOB } as never, call);
  assertEquals(termsIn(stored[0]!.block)?.expiresMs, 5);
  nameNewJobs(call);
  assertEquals(call.groups.jobs.ledger.origins.own, "10");
});

Deno.test("a job cannot wait in a plain add", async () => {
  const request = { type: "deno.job_add", producer: "p", jobs: [{ ...JOB, waits: true }] };
  await assertRejects(() => add(request as never, {} as never), GroupRefused, "job_add_waiting");
});

Deno.test("a cluster stores no hold, final run or output before deno_0_12", () => {
  for (const type of ["deno.queue_hold", "deno.queue_on_end", "deno.output_write"] as const) {
    const context = { settings: {}, cluster: { features: new Set() } };
    assertEquals(featureRefusal(context as never, REQUESTS[type]!.feature), {
      code: "feature_not_enabled",
      message: "deno_0_12 is not enabled: run `felix feature finalize deno_0_12` once every " +
        "broker has it",
      reason: "deno_0_12",
    });
  }
});
