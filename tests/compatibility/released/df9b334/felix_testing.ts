// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "../../../../testing.ts";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { TestCall, TestJobOptions } from "../f3f60c3/felix_testing.ts";

export type RunnableJob<Data> = Named<now.RunnableJob<Data>, { attempts: number;
  calls: ReadonlyArray<TestCall>; children: <Input, Result>(name: string,
  queue: import("@felix/client").ChildTarget<Input,
  Result> | import("@felix/client").QueueHandle<unknown, Result, Input>,
  items: ReadonlyArray<Input>, options?: import("@felix/client").ChildOptions<Input>) =>
  Promise<Array<Result>>; data: Data; header: (name: string) => string | undefined; id: string;
  idempotencyKey: (name: string) => Promise<string>; isLastAttempt: boolean;
  key: string | undefined; log: (line: string) => Promise<void>; name: string | undefined;
  progress: (value: unknown) => Promise<void>; ref: string;
  restart: (data: Data, options?: { delayMs?: number;
  keep?: ReadonlyArray<string> }) => Promise<never>;
  retryAfter: (delayMs: number, options?: { wholeKey?: boolean }) => Promise<never>;
  run: <Result>(handler: (job: import("@felix/client").WorkflowJob<Data>) =>
  Promise<Result> | Result, options?: import("@felix/client").WorkOptions<Data>) =>
  Promise<Result>; schedule: undefined | { at: Date; name: string }; signal: AbortSignal;
  sleep: (name: string, delayMs: number) => Promise<void>;
  step: (<Value>(name: string, run: (...context: Array<import("@felix/client").StepContext>) =>
  Promise<Value> | Value) => Promise<Value>) & (<Value>(name: string,
  run: () => Promise<Value> | Value) => Promise<Value>) & (<Value>(name: string,
  run: (context: import("@felix/client").StepContext) => Promise<Value> | Value,
  options: import("@felix/client").StepOptions) => Promise<Value>);
  waitFor: (<Value = unknown>(name: string, options: {
  timeoutMs?: number | undefined }) =>
  Promise<Value | undefined>) & (<Value = unknown>(name: string) => Promise<Value>) }>;
export type TestJob<Data> = Named<now.TestJob<Data>, { attempts: number;
  calls: ReadonlyArray<TestCall>; children: <Input, Result>(name: string,
  queue: import("@felix/client").ChildTarget<Input,
  Result> | import("@felix/client").QueueHandle<unknown, Result, Input>,
  items: ReadonlyArray<Input>, options?: import("@felix/client").ChildOptions<Input>) =>
  Promise<Array<Result>>; data: Data; header: (name: string) => string | undefined; id: string;
  idempotencyKey: (name: string) => Promise<string>; isLastAttempt: boolean;
  key: string | undefined; log: (line: string) => Promise<void>; name: string | undefined;
  progress: (value: unknown) => Promise<void>; ref: string;
  retryAfter: (delayMs: number, options?: { wholeKey?: boolean }) => Promise<never>;
  schedule: undefined | { at: Date; name: string }; signal: AbortSignal;
  sleep: (name: string, delayMs: number) => Promise<void>;
  step: (<Value>(name: string, run: (...context: Array<import("@felix/client").StepContext>) =>
  Promise<Value> | Value) => Promise<Value>) & (<Value>(name: string,
  run: () => Promise<Value> | Value) => Promise<Value>) & (<Value>(name: string,
  run: (context: import("@felix/client").StepContext) => Promise<Value> | Value,
  options: import("@felix/client").StepOptions) => Promise<Value>);
  waitFor: <Value = unknown>(name: string, options: {
  timeoutMs: number }) => Promise<Value | undefined> }>;
type ModuleValues = Kept<typeof now, {
  testJob: <Data>(data: Data, options?: TestJobOptions) => RunnableJob<Data>;
}>;
