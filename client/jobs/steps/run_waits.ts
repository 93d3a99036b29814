// The calls that wait: `job.sleep`, `job.waitFor` and `job.children` (spec/jobs.md §8). Rule: waits
// that have ended settle in the order of their ends, and that order is stored before the handler
// can act on it.

import { JOB_LIMITS } from "@felix/wire";
import { InvalidArgumentError, JobError } from "../../errors/classes.ts";
import type { FelixClaim } from "../../groups/claim.ts";
import * as known from "../../internal/known_options.ts";
import { milliseconds } from "../job_content.ts";
import { refuse } from "../../internal/arguments.ts";
import type { RoutedJob } from "../jobs.ts";
import type { QueueLink } from "../queue_link.ts";
import type { ChildOptions } from "../queue_types.ts";
import { splitResults } from "../step_format.ts";
import type { Call } from "./call_order.ts";
import * as children from "./children.ts";
import type { HandlerRun, Settled } from "./handler_run.ts";
import { decodeSent } from "./sent_value.ts";
import { type Entry, stepLimit } from "./step_store.ts";
import { checkOptions } from "../../internal/option_names.ts";

export async function runSleep(run: HandlerRun, name: string, delayMs: number): Promise<void> {
  const { store, order } = run;
  refuse(typeof name === "string" ? null : "sleep takes a name, and then the delay", "job.sleep");
  const checkedMs = delayOf(delayMs, "job.sleep");
  return await run.call(name, "sleep", async (call) => {
    const untilMs = (store.first(name, "sleep") ?? await begin(run, call, name, "sleep", checkedMs))
      .until!;
    while (store.nowMs < untilMs && !store.first(name, "woke")) await order.wait(call, { untilMs });
    await wake(run, call, name, untilMs);
    return { value: undefined };
  });
}

export async function runWaitFor<Value>(
  run: HandlerRun,
  name: string,
  options: { readonly timeoutMs?: number | undefined },
): Promise<Value | undefined> {
  const { store, order, worker: { link } } = run;
  refuse(typeof options === "object" ? null : "pass { timeoutMs }", "job.waitFor");
  checkOptions("job.waitFor", options, known.WAIT_FOR);
  const { timeoutMs = JOB_LIMITS.timeMs } = options;
  const checkedMs = delayOf(timeoutMs, "job.waitFor", "timeoutMs");
  store.awaited.add(name);
  return await run.call<Value | undefined>(name, "wait", async (call) => {
    const untilMs = (store.first(name, "wait") ?? await begin(run, call, name, "wait", checkedMs))
      .until!;
    while (!store.first(name, "received")) {
      if (store.nowMs < untilMs) {
        await order.wait(call, { untilMs, wakes: 1, isWatched: run.values.start(run.job.claim) });
      }
      order.set(call, "checking");
      if (store.first(name, "received")) break;
      await (store.nowMs < untilMs ? store.reload() : store.timeOut(name));
    }
    const { at, timedOut, data } = store.first(name, "received")!;
    await wake(run, call, name, timedOut ? untilMs : at);
    store.awaited.delete(name);
    run.pause.answered(name);
    try {
      return { value: timedOut ? undefined : decodeSent(link.codec, name, data!) as Value };
    } catch (cause) {
      // The value stands, so let the handler decide how to continue.
      const message = `the value "${name}" cannot be decoded: ${cause}`;
      return { error: new InvalidArgumentError({ message, operation: "job.waitFor", cause }) };
    }
  });
}

export async function runChildren<Input, Result>(
  run: HandlerRun,
  name: string,
  queue: children.ChildQueue<Input>,
  items: readonly Input[],
  options: ChildOptions<Input>,
): Promise<Result[]> {
  const { store, order, job, worker: { link: own } } = run;
  const isValid = typeof queue?.childJobs === "function" && Array.isArray(items);
  refuse(isValid ? null : "children needs a name, a queue and an array", "job.children");
  // A job without stored steps will have to plan its children, so look ahead during the load.
  const isNew = !store.isLoaded && !job.claim.hasSteps && items.length > 0;
  const parent = {
    link: own,
    get job() {
      return run.job;
    },
  };
  const ahead = isNew
    ? queue.link().then((link) => children.lookUp(link, parent)).catch(() => undefined)
    : undefined;
  return await run.call<Result[]>(name, "planned", async (call) => {
    const stored = store.first(name, "results") ?? store.current(name, "failed")[0];
    const prepare = async () => {
      const link = await store.retrying(() => queue.link());
      const made = { name, parent, store, link, items, ahead };
      return { made, planned: children.plannedChildren(made) };
    };
    if (stored !== undefined) {
      return settle(run, call, stored, prepare().then(({ made }) => made), true);
    }
    // A call without items stores no outcome to order it by, so it blocks the calls made after it.
    if (items.length > 0) order.set(call, "checking");
    const { made, planned } = await prepare();
    if (items.length === 0) {
      if (planned === undefined) children.planNone(made);
      await wake(run, call, name, store.first(name, "planned")!.at);
      return { value: [] };
    }
    const jobsOf = () => queue.childJobs(items, options, placeOf(own, job.claim as FelixClaim));
    if (store.first(name, "added") === undefined) {
      if (items.length > children.MAX_CHILDREN) {
        throw stepLimit(`a call has at most ${children.MAX_CHILDREN} children`);
      }
      let jobs: RoutedJob[];
      try {
        jobs = await jobsOf();
      } catch (error) {
        await order.due(call, store.nowMs);
        return { error };
      }
      store.reserve(name, "planned");
      order.set(call, "running");
      if (await children.addChildren(made, jobs, planned)) {
        await order.wait(call, children.waitForChildren(made, jobs.length));
      }
    }
    for (;;) {
      order.set(call, "checking");
      const state = await children.checkChildren(made, jobsOf);
      if ("entry" in state) {
        await order.due(call, state.endedMs);
        return settle(run, call, store.note(state.entry), Promise.resolve(made), false);
      }
      await order.wait(call, state);
    }
  });
}

/**
 * Validates a delay. A negative one, as computed from a past deadline, becomes 0.
 * @throws {InvalidArgumentError}
 */
export function delayOf(delayMs: number, operation: string, name = "the delay"): number {
  refuse(Number.isFinite(delayMs) ? null : `${name} is milliseconds, not ${delayMs}`, operation);
  const bounded = Math.min(Math.max(delayMs, 0), JOB_LIMITS.timeMs);
  return Number(milliseconds(bounded, name, operation));
}

/** Stores the deadline of a sleep or wait that is called for the first time. */
function begin(run: HandlerRun, call: Call, name: string, kind: "sleep" | "wait", delayMs: number) {
  const { store } = run;
  store.reserve(name, kind);
  run.order.set(call, "checking");
  return store.save({ kind, name, until: store.nowMs + delayMs });
}

/** Resolves when a wait that ended at `endedMs` may return: after all that ended before it. */
async function wake({ store, order }: HandlerRun, call: Call, name: string, endedMs: number) {
  const stored = store.first(name, "woke");
  if (stored !== undefined) return await order.finish(call, stored.position, undefined);
  await order.due(call, endedMs);
  if (order.isSequential) return;
  await order.finish(call, store.note({ kind: "woke", name }).position, store.commit());
}

/** Settles a `children` call with its `results` or `failed` entry. */
async function settle<Result>(
  { order, failures }: HandlerRun,
  call: Call,
  entry: Entry,
  preparing: Promise<children.ChildrenCall>,
  isReplayed: boolean,
): Promise<Settled<Result[]>> {
  if (entry.failure !== undefined) {
    const { state, ...init } = entry.failure;
    const error = new JobError(state, { ...init, operation: "job.children" });
    const failure = failures.add({
      call,
      entry,
      error,
      ...isReplayed && { replayed: failures.watch(entry.name) },
    });
    await order.finish(call, entry.position, preparing);
    return { error, failure };
  }
  const releasing = preparing.then(async (made) => {
    await children.releaseChildren(made);
    return made;
  });
  const { link: { codec } } = await order.finish(call, entry.position, releasing);
  const decode = (bytes: Uint8Array) => bytes.length === 0 ? undefined : codec.decode(bytes);
  return { value: splitResults(entry.data!).map(decode) as Result[] };
}

function placeOf({ scope: { route, group } }: QueueLink, { shard, offset, origin }: FelixClaim) {
  return {
    namespace: route.namespace,
    queue: route.name,
    group,
    shard,
    offset: Number(offset),
    origin,
  };
}
