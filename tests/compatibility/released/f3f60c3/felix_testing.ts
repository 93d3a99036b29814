// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "../../../../testing.ts";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type TestJobOptions = Named<now.TestJobOptions, { attempts?: number;
  children?: { [key: string]: (data: never, index: number) => unknown };
  codec?: import("@felix/client").JobCodec; headers?: { [key: string]: string }; id?: string;
  isLastAttempt?: boolean; key?: string | undefined; name?: string | undefined;
  schedule?: undefined | { at: Date; name: string }; signal?: AbortSignal;
  steps?: { [key: string]: () => unknown }; values?: { [key: string]: unknown } }>;
export type AcceptsTestJobOptions = Kept<TestJobOptions, now.TestJobOptions>;
export type TestCall = Named<now.TestCall, {
  kind: "children" | "log" | "progress" | "retryAfter" | "sleep" | "step" | "waitFor";
  name?: string; value?: unknown }>;
export type TestJob<Data> = Named<now.TestJob<Data>, { attempts: number;
  calls: ReadonlyArray<TestCall>; children: <Input, Result>(name: string,
  queue: import("@felix/client").ChildTarget<Input, Result>, items: ReadonlyArray<Input>,
  options?: import("@felix/client").ChildOptions<Input>) => Promise<Array<Result>>; data: Data;
  header: (name: string) => string | undefined; id: string;
  idempotencyKey: (name: string) => Promise<string>; isLastAttempt: boolean;
  key: string | undefined; log: (line: string) => Promise<void>; name: string | undefined;
  progress: (value: unknown) => Promise<void>; ref: string;
  retryAfter: (delayMs: number, options?: { wholeKey?: boolean }) => Promise<never>;
  schedule: undefined | { at: Date; name: string }; signal: AbortSignal;
  sleep: (name: string, delayMs: number) => Promise<void>;
  step: (<Value>(name: string, run: () => Promise<Value> | Value) =>
  Promise<Value>) & (<Value>(name: string,
  run: (context: import("@felix/client").StepContext) => Promise<Value> | Value,
  options: import("@felix/client").StepOptions) => Promise<Value>);
  waitFor: <Value = unknown>(name: string, options: {
  timeoutMs: number }) => Promise<Value | undefined> }>;
export type TestJobError = Kept<now.TestJobError, { code: "invalid_argument" | "retry_after";
  name: "TestJobError" }>;
type ModuleValues = Kept<typeof now, {
  testJob: <Data>(data: Data, options?: TestJobOptions) => TestJob<Data>;
  TestJobError: new (code: "invalid_argument" | "retry_after", message: string) => now.TestJobError;
}>;
