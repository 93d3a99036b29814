// Until a cluster has enabled `deno_job_terms`, it stores and reports nothing that 0.4.0 lacks.

import { assertEquals, assertRejects } from "@std/assert";
import type { JobAddMessage, Message } from "@felix/wire";
import { GroupRefused, type NewJob, termsIn } from "../../core/mod.ts";
import { featureRefusal } from "../record_forms.ts";
import { rowOf } from "../request_table.ts";
import type { JournalCall } from "../request_types.ts";
import { nameNewJobs } from "./job_identity.ts";
import { add, configure, putSchedule } from "./job_requests.ts";

const EARLIER = ["record_headers", "deno_jobs", "deno_job_records"];
const JOB: JobAddMessage["jobs"][0] = { payload: new Uint8Array(0), expires_in_ms: 5n };

Deno.test("terms and origins wait for their fleet feature", async () => {
  for (const isEnabled of [false, true]) {
    const features = new Set(isEnabled ? [...EARLIER, "deno_job_terms"] : EARLIER);
    const stored: NewJob[] = [];
    const store = (_: string, __: object, job: NewJob) => stored.push(job);
    const call = {
      context: { settings: {}, cluster: { features }, wallMs: () => 0, nowMs: () => 0 },
      client: { grants: {} },
      shard: { stream: { definition: { incarnation: 36 } } },
      groups: { upserts: { put: store }, jobs: { ledger: { origins: {} } } },
    } as unknown as JournalCall;
    await putSchedule({ name: "s", rule: { every_ms: 100n }, job: JOB } as never, call);
    assertEquals(termsIn(stored[0]!.block) !== null, isEnabled);
    nameNewJobs(call, false);
    assertEquals(call.groups.jobs.ledger.origins.own, isEnabled ? "10" : undefined);
    for (const type of ["deno.job_add_strict", "deno.schedule_set_strict"]) {
      const refusal = featureRefusal(call.context, rowOf({ type } as Message)!.feature);
      assertEquals(refusal?.reason, isEnabled ? undefined : "deno_job_terms");
    }
  }
});

Deno.test("a wide priority waits for its fleet feature", async () => {
  const features = new Set([...EARLIER, "deno_job_terms"]);
  const call = { context: { settings: {}, cluster: { features } } } as unknown as JournalCall;
  const job = { ...JOB, priority: 0xffff, wide_priority: -1n };
  const refusal = featureRefusal(call.context, "deno_job_options")!;
  assertEquals(await add({ producer: "p", jobs: [JOB, job] } as never, call), refusal);
  assertEquals(await putSchedule({ name: "s", rule: {}, job } as never, call), refusal);
});

Deno.test("a job cannot wait in a request that needs no fleet feature", async () => {
  const request = { type: "deno.job_add", producer: "p", jobs: [{ ...JOB, waits: true }] };
  await assertRejects(() => add(request as never, {} as never), GroupRefused, "job_add_waiting");
});

Deno.test("key_slots: running waits for its fleet feature", async () => {
  const features = new Set(EARLIER);
  const call = { context: { settings: {}, cluster: { features } } } as unknown as JournalCall;
  const refusal = featureRefusal(call.context, "deno_key_slots")!;
  assertEquals(await configure({ settings: { key_slots: "running" } } as never, call), refusal);
});

Deno.test("a table of dependencies waits for its fleet feature", () => {
  const { feature } = rowOf({ type: "deno.dependency_write" } as Message)!;
  const reasons = [EARLIER, [...EARLIER, "deno_job_dependencies"]].map((names) => {
    const context = { settings: {}, cluster: { features: new Set(names) } };
    return featureRefusal(context as never, feature)?.reason;
  });
  assertEquals(reasons, ["deno_job_dependencies", undefined]);
});
