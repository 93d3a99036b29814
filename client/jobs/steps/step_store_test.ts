// A step must not start under an expired claim, since another worker may have stored it already.

import { assertRejects } from "@std/assert";
import { StaleClaimError } from "../../errors/classes.ts";
import type { HeldClaim } from "../../groups/claim_types.ts";
import { WorkerJob } from "../../groups/worker/worker_job.ts";
import type { QueueLink } from "../queue_link.ts";
import { StepStore } from "./step_store.ts";

Deno.test("loading steps fails if the claim was lost before the response was read", async () => {
  const extend = () => Promise.reject(new StaleClaimError({ message: "lost", operation: "test" }));
  const claim = { token: 1, lapsesMs: Infinity, extend, record: {} };
  const pipeline = () => {
    claim.lapsesMs = -Infinity;
    return Promise.resolve({ now_ms: 0n, steps: [] });
  };
  const link = { pipeline, scope: {} } as unknown as QueueLink;
  const store = new StepStore(link, new WorkerJob(claim as unknown as HeldClaim, 0));
  await assertRejects(() => store.load(), StaleClaimError);
});
