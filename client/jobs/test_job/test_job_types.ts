// The public types of `testJob`, and its error.

import type { HandlerJob, JobCodec, StepContext, WorkOptions } from "@felix/client";

/** Options of {@link testJob}: members of the job, and what its calls return. */
export interface TestJobOptions
  extends Partial<Pick<HandlerJob, "id" | "key" | "name" | "attempts" | "isLastAttempt">> {
  /** The schedule that added the job. */
  readonly schedule?: HandlerJob["schedule"];
  /** The job's signal; by default it never fires. For `onEnd`, it cancels the job. */
  readonly signal?: AbortSignal;
  /** The job's headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** By name, functions that run in place of steps' own. */
  readonly steps?: Readonly<Record<string, (context: StepContext) => unknown>>;
  /** By name, what `waitFor` returns; each is sent before the start. Any other wait times out. */
  readonly values?: Readonly<Record<string, unknown>>;
  /** By the name of a `children` call, the handler of one child; by default results are empty. */
  readonly children?: Readonly<Record<string, (data: never, index: number) => unknown>>;
  /** The queue's codec, through which results and values pass; default JSON. */
  readonly codec?: JobCodec;
}

/** A call that a handler has made on a {@link TestJob}. */
export interface TestCall {
  /** The method. */
  readonly kind: "step" | "sleep" | "waitFor" | "children" | "retryAfter" | "progress" | "log";
  /** The name of a step or wait. */
  readonly name?: string;
  /** The delay, timeout, items, progress or line that was passed. */
  readonly value?: unknown;
}

/** A job that records its calls. A handler that is called with it runs once, without replay. */
export interface TestJob<Data> extends HandlerJob<Data> {
  /** The calls so far, in order. */
  readonly calls: readonly TestCall[];
  /** The chunks of the job's output that have not been discarded. */
  readonly chunks: readonly unknown[];
}

/** A {@link TestJob} that can also run a handler as a worker does. */
export interface RunnableJob<Data>
  extends HandlerJob<Data>, Pick<TestJob<Data>, "calls" | "chunks"> {
  /**
   * Runs `handler` from the top after every wait, restart and failed attempt, with the options of
   * `work`. The job has its `values` from the start, so it does not wait for those.
   * Resolves to the job's result, or rejects with the error that makes the job dead.
   * An `onEnd` runs before that in the same way, and the error of which it dies comes first.
   * @throws {TestJobError} the job has completed without using one of its steps, values or children
   */
  run<Result>(
    handler: (job: HandlerJob<Data>) => Result | Promise<Result>,
    options?: WorkOptions<Data, Result>,
  ): Promise<Result>;
}

/** A {@link TestJob} has ended its handler, which cannot continue or made an invalid call. */
export class TestJobError extends Error {
  /** Name of the class. */
  override readonly name = "TestJobError";
  /** Creates the error with its stable code. */
  constructor(readonly code: "retry_after" | "invalid_argument", message: string) {
    super(message);
  }
}
