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

export { startFelix, TestBrokerError } from "./testing/test_broker.ts";
export type { TestBroker, TestBrokerOptions } from "./testing/test_broker.ts";
export { testJob } from "./testing/test_job.ts";
export { TestJobError } from "./testing/test_job_types.ts";
export type { RunnableJob, TestCall, TestJob, TestJobOptions } from "./testing/test_job_types.ts";
