// One `job.step` call (spec/jobs.md §8). Rules: the nth call of a name gets that name's nth stored
// outcome, and runs the function only if there is none. The function starts only when the limits
// allow its result and all that led to it is stored. It is retried before the handler sees an
// error, and never because of its result.

import { JOB_LIMITS } from "@felix/wire";
import { TimeoutError } from "../../errors/classes.ts";
import { FelixError } from "../../errors/felix_error.ts";
import { describeError } from "../../groups/worker/describe_error.ts";
import * as known from "../../internal/known_options.ts";
import { backgroundTimeout } from "../../runtime/runtime.ts";
import { refuse, whole } from "../../internal/arguments.ts";
import { checkBackoff } from "../job_meta.ts";
import { backoffDelay } from "../job_outcomes.ts";
import { isTraced } from "../../groups/worker/message_spans.ts";
import { startStepSpan } from "../job_spans.ts";
import type { RunOutput } from "../output/run_output.ts";
import type { StepContext, StepOptions } from "../queue_types.ts";
import type { Call } from "./call_order.ts";
import type { Caller, HandlerRun } from "./handler_run.ts";
import { formsOf } from "./job_form.ts";
import { decodeResult, encodeResult, lostResult } from "./step_result.ts";
import type { Entry } from "./step_store.ts";
import { checkOptions } from "../../internal/option_names.ts";

const OPERATION = "job.step";
const MAX_ATTEMPTS = 100;
const MAX_REASON_LENGTH = 256;
const NO_OPTIONS: StepOptions = {};

/** A step's arguments, and how to get its job's signal and, once it has any, its output. */
export interface Step {
  readonly name: string;
  readonly run: (context: StepContext) => unknown;
  readonly options: StepOptions | undefined;
  readonly job: { readonly signal: AbortSignal; readonly written: RunOutput | undefined };
}

/** An outcome of a step, and if its function has just thrown, the error. */
interface Outcome {
  readonly entry: Entry;
  readonly thrown?: { readonly error: unknown };
}

export async function runStep<Value>(run: HandlerRun, step: Step): Promise<Value> {
  const { name } = step;
  const { store, order, failures, failuresMet, worker: { link, errors } } = run;
  refuse(typeof step.run === "function" ? null : "a step needs a function", OPERATION);
  const options = withDefaults(run, step.options);
  return await run.call<Value>(name, "step", async (call, caller) => {
    step.job.written?.order.called(name);
    const isPaused = run.pause.isInForce && caller() === "open";
    for (let before: Entry | undefined;;) {
      const met = failuresMet.get(name) ?? 0;
      let stored = store.current(name, "failed")[met] ?? store.first(name, "step");
      // Replay without a failure that a pause has taken back, to see whether a call depends on it.
      const takenBack = stored === undefined ? run.reruns.inDoubt(call) : undefined;
      if (takenBack !== undefined) {
        await order.finish(call, takenBack.position, null);
        if (run.reruns.stands(takenBack)) stored = takenBack.entries[met];
      }
      if (stored === undefined && before !== undefined) {
        while (store.nowMs < before.until!) await order.wait(call, { untilMs: before.until! });
      }
      if (stored === undefined && isPaused) await run.pause.wait(call);
      const { entry, thrown }: Outcome = stored === undefined
        ? await attempt(run, call, step, options, (before?.attempt ?? 0) + 1, caller)
        : { entry: stored };
      if (entry.kind === "step") {
        await order.finish(call, entry.position, stored === undefined && store.commit());
        step.job.written?.order.settled(name);
        if (stored === undefined) run.reports.endReplay();
        // Return the decoded result even if the step has just run, so that every run of the handler
        // sees the same value.
        return { value: decodeResult(link.codec, formsOf(link), entry) as Value };
      }
      failuresMet.set(name, met + 1);
      // Store the failure at once, so that it is counted.
      const storing = stored === undefined && store.commit();
      if (entry.until !== undefined) {
        await storing;
        before = entry;
        continue;
      }
      const replayed = thrown ? undefined : failures.watch(name);
      const { error } = thrown ?? errors.decode(entry.data!, replayed);
      const failure = failures.add({ call, entry, error, replayed });
      if (thrown) run.reruns.threw(failure);
      await order.finish(call, entry.position, storing);
      step.job.written?.order.settled(name);
      return { error, failure };
    }
  });
}

/** A step's own options over those of its worker. @throws {InvalidArgumentError} */
function withDefaults({ worker: { steps = NO_OPTIONS } }: HandlerRun, own?: StepOptions) {
  if (own === undefined) return steps;
  checkOptions(OPERATION, own, known.STEP);
  const given = Object.entries(own).filter(([, value]) => value !== undefined);
  return checkStepOptions({ ...steps, ...Object.fromEntries(given) }, OPERATION);
}

/** Returns `options` if they are valid. @throws {InvalidArgumentError} */
export function checkStepOptions(options: StepOptions, operation: string): StepOptions {
  const { attempts, backoff, timeoutMs, retryIf } = options;
  if (attempts !== undefined) whole(attempts, "attempts", 1, MAX_ATTEMPTS, operation);
  if (timeoutMs !== undefined) whole(timeoutMs, "timeoutMs", 1, JOB_LIMITS.timeMs, operation);
  if (backoff !== undefined) checkBackoff(backoff, operation);
  const isFunction = retryIf === undefined || typeof retryIf === "function";
  refuse(isFunction ? null : "retryIf must be a function", operation);
  return options;
}

/** Runs the step's function once, and notes its outcome. */
async function attempt(
  run: HandlerRun,
  call: Call,
  step: Step,
  options: StepOptions,
  number: number,
  caller: () => Caller,
): Promise<Outcome> {
  const { store, worker: { link, errors } } = run;
  const { name } = step;
  const { backoff, timeoutMs } = options;
  run.order.set(call, "running");
  store.reserve(name, "step");
  await store.commit();
  await store.load();
  // A step runs once without its caller. A return drops a backoff only while that is awaited, so a
  // backoff that has ended while the failure was being stored arrives here.
  if (caller() === "gone" || (caller() === "returned" && number > 1)) return run.halt(call);
  if (run.job.isStopping && call.outer === undefined && caller() === "open") {
    return run.handOver(call);
  }
  const since = store.nowMs;
  step.job.written?.start(name);
  const outcome = await runFunction(run, call, step, number, timeoutMs);
  const output = step.job.written;
  if ("value" in outcome) {
    output?.end(name);
    if (output !== undefined) await store.waitFor(output.flush());
    const result = encodeResult(link.codec, formsOf(link), outcome.value);
    try {
      return { entry: store.note({ kind: "step", name, since, ...result }) };
    } catch (error) {
      if (!(error instanceof FelixError) || error.detail?.reason !== "step_limit") throw error;
      return { entry: store.note({ kind: "step", name, since, ...lostResult(error) }) };
    }
  }
  if (caller() === "returned") run.warnOfFailure(call, outcome.error);
  const attempts = options.attempts ?? Math.min(run.jobAttempts, MAX_ATTEMPTS);
  const isRepeated = number < attempts && !run.isFinal(outcome.error) &&
    await mayRetry(run, options, outcome.error);
  if (output !== undefined && !isRepeated && store.interruption === undefined) {
    output.drop(name);
    await store.waitFor(output.flush());
  }
  let until: number | undefined;
  if (isRepeated) {
    const delayMs = backoff ? backoffDelay(link, backoff, number) : await run.jobDelayMs(number);
    until = store.nowMs + Math.ceil(delayMs);
  }
  const entry = store.note({
    kind: "failed",
    name,
    since,
    data: errors.encode(outcome.error),
    reason: describeError(outcome.error).reason.slice(0, MAX_REASON_LENGTH),
    attempt: number,
    ...until !== undefined && { until },
  });
  return { entry, thrown: outcome };
}

/** Asks `retryIf`. If that throws, the step is retried, as a job is if `onError` throws. */
async function mayRetry({ worker }: HandlerRun, { retryIf }: StepOptions, error: unknown) {
  try {
    return retryIf === undefined || await retryIf(error);
  } catch (cause) {
    worker.link.core.hooks.log("warn", "a step's retryIf has thrown", { reason: String(cause) });
    return true;
  }
}

async function runFunction(
  run: HandlerRun,
  call: Call,
  step: Step,
  attempt: number,
  timeoutMs: number | undefined,
) {
  const { name, job } = step;
  const span = isTraced(run.worker.link.core.settings) ? startStepSpan(name, attempt) : undefined;
  const timeout = timeoutMs === undefined ? undefined : new AbortController();
  let signal: AbortSignal | undefined;
  const context = {
    attempt,
    get signal() {
      return signal ??= timeout ? AbortSignal.any([job.signal, timeout.signal]) : job.signal;
    },
  };
  if (timeoutMs === undefined) {
    return await run.runFunction(call, context, () => step.run(context), span);
  }
  let stopTimer: (() => void) | undefined;
  const limited = () =>
    new Promise((resolve, reject) => {
      stopTimer = backgroundTimeout(() => {
        if (run.isSuspended(call)) return;
        const message = `the step "${name}" timed out after ${timeoutMs} ms`;
        const error = new TimeoutError(timeoutMs, { message, operation: OPERATION });
        reject(error);
        timeout?.abort(error);
      }, timeoutMs);
      Promise.resolve(step.run(context)).then(resolve, reject);
    }).finally(() => stopTimer?.());
  return await run.runFunction(call, context, limited, span);
}
