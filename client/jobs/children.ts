// One `job.children` call (spec/jobs.md §8). Each run of the parent continues from the entries that
// earlier runs have stored. Rules: the children's ids are stored before any is added, and stay
// reserved until their results are stored, so each child is added once.

import { JOB_LIMITS, type JobEntry } from "@felix/wire";
import { JobError, StaleClaimError } from "../errors/classes.ts";
import type { WorkerJob } from "../groups/worker/worker_job.ts";
import { cancelChildren, childBatches, holdChildren } from "./child_requests.ts";
import { refuse } from "./job_content.ts";
import { randomName } from "./job_producer.ts";
import type { RoutedJob } from "./jobs.ts";
import type { QueueLink } from "./queue_link.ts";
import { childId, joinResults, splitResults } from "./step_format.ts";
import type { ChildFailure, ChildSet, StepEntry } from "./step_format.ts";
import { stepLimit, type StepStore } from "./step_store.ts";
import type { ParentPlace } from "./job_meta.ts";
import type { ChildOptions } from "./queue_types.ts";

const OPERATION = "job.children";
const DAY_MS = 86_400_000;
/**
 * How long brokers retain the children's ids and outcomes, and after how long a waiting parent
 * renews that period.
 */
const HOLD = { forMs: 30 * DAY_MS, renewAfterMs: 7 * DAY_MS };
/**
 * Bounds of the delay after which a waiting parent job rechecks its children, in case a wake-up was
 * lost. The delay is a quarter of its wait so far.
 */
const RECHECK_MS = { min: 15_000, max: 3_600_000 };
/** Maximum bytes of child jobs added in one batch. */
const ADD_BYTES = 8 * 1024 * 1024;

/** Maximum children of one call. */
export const MAX_CHILDREN = 100_000;

/** The methods that a parent job needs from its children's queue handle. */
export interface ChildQueue<Input> {
  /** Resolves to the queue's request sender, after creating the queue if `create` is set. */
  link(): Promise<QueueLink>;
  /** Encodes and validates children. @throws {InvalidArgumentError} */
  childJobs(
    items: readonly Input[],
    options: ChildOptions<Input>,
    parent: ParentPlace,
  ): Promise<RoutedJob[]>;
}

/** The parent job and the arguments of its `job.children` call. */
export interface ChildrenCall {
  readonly name: string;
  readonly parent: { readonly link: QueueLink; readonly job: WorkerJob };
  readonly store: StepStore;
  /** The children's queue. */
  readonly link: QueueLink;
  readonly count: number;
  /** Encodes and validates the children; only called if they may have to be added. */
  jobs(): Promise<RoutedJob[]>;
}

/**
 * The state of a `children` call: the encoded results, the first failure, or how long to wait for
 * unfinished children.
 */
export type ChildrenState =
  | { readonly results: Uint8Array[] }
  | { readonly failure: ChildFailure; readonly set: ChildSet }
  | { readonly untilMs: number; readonly wakes: number };

/** Adds the children if necessary, and reads their outcomes. */
export async function runChildren(call: ChildrenCall): Promise<ChildrenState> {
  const { name, store, link, count } = call;
  const last = (...kinds: StepEntry["kind"][]): StepEntry | undefined =>
    store.entriesOf(name).findLast(({ kind }) => kinds.includes(kind));
  const added = last("added") === undefined && await add(call, last("planned")?.children);
  const { children, at: sinceMs } = last("planned")!;
  const set = children!;
  const isSame = set.count === count && set.queue === link.scope.route.name;
  refuse(isSame ? null : `"${name}" had ${set.count} children in ${set.queue} before`, OPERATION);
  const wait = (wakes: number): ChildrenState => {
    const delayMs = Math.min(Math.max((store.nowMs - sinceMs) / 4, RECHECK_MS.min), RECHECK_MS.max);
    return { untilMs: store.nowMs + delayMs, wakes };
  };
  if (added === "all") return wait(count);

  if (last("results") === undefined) {
    const { kind, failure } = last("failed", "uncaught", "retried") ?? {};
    // If an earlier run stored a child's failure, return it again: the handler may have acted on
    // it, so every later run must see the same failure.
    if (failure !== undefined) return { failure, set };
    const results = await store.retrying(() => readResults(call, set, kind === "uncaught"));
    if (!(results instanceof Map)) {
      await store.save({ kind: "failed", name, failure: results });
      return { failure: results, set };
    }
    if (kind === "uncaught") await store.save({ kind: "retried", name });
    if (results.size < count) {
      if (store.nowMs - last("planned", "held")!.at > HOLD.renewAfterMs) {
        await store.retrying(() => holdChildren(link, set, HOLD.forMs));
        await store.save({ kind: "held", name });
      }
      return wait(count - results.size);
    }
    const data = joinResults(Array.from({ length: count }, (_, index) => results.get(index)!));
    await store.save({ kind: "results", name, data });
  }
  if (last("released") === undefined) {
    await store.retrying(() => holdChildren(link, set, null));
    await store.save({ kind: "released", name });
  }
  return { results: splitResults(last("results")!.data!) };
}

/**
 * Adds the child jobs. Returns `all` if no earlier run of the parent added any, so that each child
 * will still wake the parent when it finishes; otherwise `some`.
 */
async function add(call: ChildrenCall, planned: ChildSet | undefined): Promise<"all" | "some"> {
  const { name, store, link, link: { scope }, parent } = call;
  const jobs = await call.jobs();
  const set = planned ?? await store.retrying(() => plan(link, jobs));
  if (planned === undefined) await store.save({ kind: "planned", name, children: set });
  if (set.count !== jobs.length || set.queue !== scope.route.name) return "some";
  const dedupe_ms = BigInt(HOLD.forMs);
  try {
    for (let index = 0; index < jobs.length;) {
      const batch: RoutedJob[] = [];
      for (let bytes = 0; index < jobs.length && bytes < ADD_BYTES; index++) {
        const job = { ...jobs[index]!.job, id: childId(set, index), dedupe_ms };
        batch.push({ job, to: set.shards?.[index] ?? 0 });
        bytes += 256 + job.payload.length;
      }
      await store.retrying(async () => {
        // Confirm the parent's claim first: a stalled worker must not add children after their ids
        // were released.
        await store.load();
        await link.jobs.add(scope, batch, OPERATION, {});
      });
    }
    await store.save({ kind: "added", name });
  } catch (error) {
    // If the parent was cancelled meanwhile, cancel its children here: that cancellation missed the
    // ones added after it.
    const isLost = error instanceof StaleClaimError || error instanceof JobError;
    if (isLost && await isCancelled(parent)) await cancelChildren(link.jobs, set, {});
    throw error;
  }
  return planned === undefined ? "all" : "some";
}

async function plan({ jobs: all, scope }: QueueLink, jobs: RoutedJob[]): Promise<ChildSet> {
  const { route, group } = scope;
  const shardCount = await all.currentShardCount(route);
  const first = Math.floor(all.groups.context.core.random() * shardCount);
  const shards = jobs.map(({ to }, index) =>
    to instanceof Uint8Array ? route.shardOf(to) ?? 0 : (first + index) % shardCount
  );
  const place = { namespace: route.namespace, queue: route.name, group };
  return { ...place, nonce: randomName(), count: jobs.length, ...shardCount > 1 && { shards } };
}

async function isCancelled({ link, job: { claim } }: ChildrenCall["parent"]): Promise<boolean> {
  const body = { offset: claim.offset, wait_ms: 0 };
  return (await link.ask(claim.shard, "deno.job_get", body, {})).jobs[0]?.state === "cancelled";
}

/** The results of the completed children, by index, or the first failure. */
async function readResults(
  { name, link }: ChildrenCall,
  set: ChildSet,
  retriesDead: boolean,
): Promise<Map<number, Uint8Array> | ChildFailure> {
  const results = new Map<number, Uint8Array>();
  const failed = new Map<number, JobEntry | undefined>();
  let bytes = 0;
  await childBatches(set, JOB_LIMITS.waitBatch, async (shard, indexes) => {
    // Ask again for the children that were left out: the broker truncates a response that is too
    // large.
    for (let open = indexes, isCut = true; isCut && open.length > 0;) {
      const body = { offsets: [], ids: open.map((index) => childId(set, index)), wait_ms: 0 };
      const { ended, jobs, unknown } = await link.ask(shard, "deno.job_wait", body, {});
      for (const at of unknown) failed.set(open[at]!, undefined);
      for (const [at, job] of jobs.entries()) {
        const index = open[ended[at]!]!;
        if (job.state === "dead" && retriesDead) {
          await link.group.redrive({ shard, offset: job.offset! });
        } else if (job.state !== "completed" || job.result_error !== undefined) {
          failed.set(index, job);
        } else results.set(index, job.result ?? new Uint8Array(0));
        if ((bytes += job.result?.length ?? 0) > JOB_LIMITS.stepBytes) {
          throw stepLimit(`the results of "${name}" exceed ${JOB_LIMITS.stepBytes} bytes`);
        }
      }
      open = open.filter((_, at) => !ended.includes(at) && !unknown.includes(at));
      isCut = ended.length > 0;
    }
  });
  if (failed.size === 0) return results;
  const index = [...failed.keys()].reduce((one, other) => Math.min(one, other));
  return failureOf(`child ${index} of "${name}"`, failed.get(index));
}

function failureOf(child: string, job: JobEntry | undefined): ChildFailure {
  const { state = "unknown", reason, result_error, errors } = job ?? {};
  const why = result_error === undefined ? state as "dead" : "result_unusable";
  const what = state === "dead"
    ? `failed: ${reason}`
    : result_error === undefined
    ? `is ${state}`
    : `completed with an unusable result: ${result_error}`;
  return { state: why, message: `${child} ${what}`, cause: errors?.at(-1)?.text };
}
