/**
 * A throwaway broker, and a job that needs none, for tests in Jest, Vitest, `node:test`, Bun or
 * Deno.
 *
 * @example
 * ```ts ignore
 * import { startFelix } from "@felix/client/testing";
 *
 * await using felix = await startFelix();
 * await felix.client.queue("mail", { create: true }).add({ to: "ada" });
 * ```
 * @module
 */

export { startFelix, TestBrokerError } from "./cli/test_broker.ts";
export type { TestBroker, TestBrokerOptions } from "./cli/test_broker.ts";
export { testJob } from "./client/jobs/test_job/test_job.ts";
export { TestJobError } from "./client/jobs/test_job/test_job_types.ts";
export type {
  RunnableJob,
  TestCall,
  TestJob,
  TestJobOptions,
} from "./client/jobs/test_job/test_job_types.ts";
