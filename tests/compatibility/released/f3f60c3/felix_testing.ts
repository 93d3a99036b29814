// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "../../../../testing.ts";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type TestJobOptions = Named<now.TestJobOptions,
  Partial<Pick<import("@felix/client").HandlerJob,
  "id" | "key" | "name" | "attempts" | "isLastAttempt">> & {
  schedule?: (import("@felix/client").HandlerJob)["schedule"]; signal?: AbortSignal;
  headers?: Readonly<Record<string, string>>; steps?: Readonly<Record<string, () => unknown>>;
  values?: Readonly<Record<string, unknown>>;
  children?: Readonly<Record<string, (data: never, index: number) => unknown>>;
  codec?: import("@felix/client").JobCodec }>;
export type TestCall = Named<now.TestCall, {
  kind: "step" | "sleep" | "waitFor" | "children" | "retryAfter" | "progress" | "log";
  name?: string; value?: unknown }>;
export type TestJob<Data> = Named<now.TestJob<Data>, import("@felix/client").HandlerJob<Data> & {
  calls: readonly TestCall[] }>;
export type TestJobError = Kept<now.TestJobError, Error & { name: string;
  code: "retry_after" | "invalid_argument" }>;
type ModuleValues = Kept<typeof now, {
  TestJobError: (new (code: "retry_after" | "invalid_argument", message: string) => any) & object;
  testJob: <Data>(data: Data, options?: TestJobOptions) => TestJob<Data>;
}>;
