// One `job.children` call (spec/jobs.md §8). Each run of the parent continues from the entries that
// earlier runs have stored. Rules: the children's ids are stored before any is added, and stay
// reserved until their results are stored, so each child is added once. The ids follow from what
// every backup of the parent has, so a restored parent finds its children, and adds missing ones.

import { CHILD_ID_PREFIX, JOB_LIMITS, type JobEntry } from "@felix/wire";
import {
  InvalidArgumentError,
  JobError,
  NotFoundError,
  StaleClaimError,
} from "../../errors/classes.ts";
import type { FelixClaim } from "../../groups/claim.ts";
import type { WorkerJob } from "../../groups/worker/worker_job.ts";
import { cancelChildren, childBatches, holdChildren, linkTo } from "../child_requests.ts";
import { refuse } from "../../internal/arguments.ts";
import { randomName } from "../job_producer.ts";
import type { Jobs, RoutedJob } from "../jobs.ts";
import type { QueueLink } from "../queue_link.ts";
import { childId, digestOf, joinResults, ownerOf } from "../step_format.ts";
import type { ChildFailure, ChildSet } from "../step_format.ts";
import type { Wait } from "./call_order.ts";
import { isBrokerFull, type NewEntry, stepLimit, type StepStore } from "./step_store.ts";
import type { ParentPlace } from "../job_meta.ts";
import type { ChildOptions } from "../queue_types.ts";
import { isBytes } from "../../internal/realm.ts";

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
/**
 * How long a child waits for space for its own children. Its ancestors may hold that space, and
 * free it only after it has ended. This outlasts the ids of released children.
 */
const NESTED_WAIT_MS = 600_000;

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
  readonly items: readonly unknown[];
  /** A `lookUp` that has begun early; it resolves to `undefined` if it fails. */
  readonly ahead?: Promise<PlanFacts | undefined> | undefined;
}

/** What the plan of a call's children needs from brokers. */
export interface PlanFacts {
  readonly shardCount: number;
  /** When the parent was added. */
  readonly addedMs: bigint | undefined;
}

/** Fetches the facts for children in the queue of `link`. */
export async function lookUp(link: QueueLink, parent: ChildrenCall["parent"]): Promise<PlanFacts> {
  const [shardCount, entry] = await Promise.all([
    link.jobs.currentShardCount(link.scope.route),
    entryOf(parent),
  ]);
  // Each ending of a job has a final run with children of its own.
  const { ending } = (parent.job.claim as FelixClaim).record;
  return { shardCount, addedMs: ending?.finished_ms ?? entry?.added_ms };
}

/** The entry for the outcome of a `children` call, and when its children brought that about. */
export interface ChildrenOutcome {
  readonly entry: NewEntry;
  readonly endedMs: number;
}

/**
 * Returns the children that an earlier run has planned, if any.
 * @throws {InvalidArgumentError} they were made from other items, so their results do not fit
 */
export function plannedChildren({ name, store, link, items }: ChildrenCall): ChildSet | undefined {
  const set = store.first(name, "planned")?.children;
  if (set === undefined) return undefined;
  const isSame = set.count === items.length && set.queue === link.scope.route.name;
  if (!isSame) {
    const message = `"${name}" had ${set.count} children in ${set.queue} before, and now has ` +
      `${items.length} in ${link.scope.route.name}: keep the old code for such jobs behind ` +
      `job.patched and retry the job, or add the children afresh with felix job retry --rerun`;
    const detail = { reason: "children_changed" };
    throw new InvalidArgumentError({ message, operation: OPERATION, detail });
  }
  if (set.digest === undefined || set.digest === digestOf(items)) return set;
  const hint = "compute them in a step, so that every run has the same";
  refuse(`"${name}" had other items before: ${hint}`, OPERATION);
}

/** Notes that the call had no items, so that no later run adds children. */
export function planNone({ name, store, link }: ChildrenCall): void {
  store.note({ kind: "planned", name, children: { ...placeOf(link), nonce: "", count: 0 } });
}

/** How long a parent waits for `wakes` unfinished children before it checks by itself. */
export function waitForChildren({ name, store }: ChildrenCall, wakes: number): Wait {
  const waitedMs = store.nowMs - store.first(name, "planned")!.at;
  const delayMs = Math.min(Math.max(waitedMs / 4, RECHECK_MS.min), RECHECK_MS.max);
  return { untilMs: store.nowMs + delayMs, wakes };
}

/**
 * Reads the outcome of children that were added; while there is none, how long to wait. `jobsOf`
 * encodes the children, in case some have to be added again.
 */
export async function checkChildren(
  call: ChildrenCall,
  jobsOf: () => Promise<readonly RoutedJob[]>,
): Promise<ChildrenOutcome | Wait> {
  const { name, store, link } = call;
  const set = store.first(name, "planned")!.children!;
  const held = store.entriesOf(name).findLast(({ kind }) => kind === "planned" || kind === "held")!;
  let outcomes = await store.retrying(() => readOutcomes(call, set));
  const missing = [...outcomes.failed].filter(([, job]) => !job || job.state === "expired");
  // Reserved children cannot expire, so missing ones were lost in a restore or with their queue.
  const isHeld = store.nowMs - held.at < HOLD.forMs && !store.first(name, "released");
  if (missing.length > 0 && isHeld) {
    const indexes = missing.map(([index]) => index).sort((one, other) => one - other);
    await cancellingIfLost(call, set, async () => send(call, set, await jobsOf(), indexes));
    outcomes = await store.retrying(() => readOutcomes(call, set));
  }
  const { results, failed, endedMs } = outcomes;
  if (failed.size > 0) {
    const index = [...failed.keys()].reduce((one, other) => Math.min(one, other));
    const job = failed.get(index);
    const failure = failureOf(`child ${index} of "${name}"`, job);
    const entry = { kind: "failed", name, failure } as const;
    return { entry, endedMs: Number(job?.finished_ms ?? store.nowMs) };
  }
  if (results.size === set.count) {
    const data = joinResults(Array.from({ length: set.count }, (_, index) => results.get(index)!));
    return { entry: { kind: "results", name, data }, endedMs };
  }
  if (store.nowMs - held.at > HOLD.renewAfterMs) {
    await store.retrying(() => holdChildren(link, set, HOLD.forMs));
    await store.save({ kind: "held", name });
  }
  return waitForChildren(call, set.count - results.size);
}

/** Frees the ids of children whose results are stored, unless an earlier run has. */
export async function releaseChildren({ name, store, link }: ChildrenCall): Promise<void> {
  if (store.first(name, "released") !== undefined) return;
  await store.commit();
  await store.retrying(() => holdChildren(link, store.first(name, "planned")!.children!, null));
  // A run that does not find this entry only releases them again.
  store.note({ kind: "released", name });
}

/** The names and children of a job's calls whose ids are still reserved. */
export function openChildren(store: StepStore): [name: string, set: ChildSet][] {
  return [...store.names].flatMap((name) => {
    const set = store.first(name, "planned")?.children;
    return set?.count && store.first(name, "released") === undefined ? [[name, set] as const] : [];
  }) as [string, ChildSet][];
}

/** Retries the dead children of one call. */
export async function retryChildren(jobs: Jobs, set: ChildSet): Promise<void> {
  const link = linkTo(jobs, set);
  await forEachEnded(link, set, async (job, _, shard) => {
    if (job?.state === "dead") await link.redrive({ shard, offset: job.offset! }, {});
  }).catch((error) => {
    // If their queue is gone, the call itself reports that.
    if (!(error instanceof NotFoundError)) throw error;
  });
}

/**
 * Adds the child jobs; `planned` is what an earlier run has stored about them. Resolves to whether
 * all are new, so that none has sent its wake-up yet.
 */
export async function addChildren(
  call: ChildrenCall,
  jobs: readonly RoutedJob[],
  planned: ChildSet | undefined,
): Promise<boolean> {
  const { name, store, link, parent } = call;
  const set = planned ?? await store.retrying(() => plan(call, jobs));
  if (planned === undefined) await store.save({ kind: "planned", name, children: set });
  return await cancellingIfLost(call, set, async () => {
    const areNew = await send(call, set, jobs, [...jobs.keys()]).catch((error) => {
      const isChild = (parent.job.claim as FelixClaim).record.job_id?.startsWith(CHILD_ID_PREFIX);
      const waitedMs = store.nowMs - store.first(name, "planned")!.at;
      if (!isChild || !isBrokerFull(error) || waitedMs < NESTED_WAIT_MS) throw error;
      const hint = "cancel its top parent and nest less, or make space and retry that";
      throw stepLimit(`no space for nested children: ${hint} (${error.message})`);
    });
    // Reserve existing children again: the parent may have released them before it was restored.
    if (!areNew) await store.retrying(() => holdChildren(link, set, HOLD.forMs));
    await store.save({ kind: "added", name });
    return areNew && planned === undefined;
  });
}

/** Adds the children with these indexes. Resolves to whether none of them existed. */
async function send(
  { store, link }: ChildrenCall,
  set: ChildSet,
  jobs: readonly RoutedJob[],
  indexes: readonly number[],
): Promise<boolean> {
  const dedupe_ms = BigInt(HOLD.forMs);
  let areNew = true;
  for (let at = 0; at < indexes.length;) {
    const batch: RoutedJob[] = [];
    for (let bytes = 0; at < indexes.length && bytes < ADD_BYTES; at++) {
      const index = indexes[at]!;
      const job = { ...jobs[index]!.job, id: childId(set, index), dedupe_ms };
      batch.push({ job, to: set.shards?.[index] ?? 0 });
      bytes += 256 + job.payload.length;
    }
    const placed = await store.retrying(async () => {
      // Confirm the parent's claim first: a stalled worker must not add children after their ids
      // were released.
      await store.load();
      return await link.jobs.add(link.scope, batch, OPERATION, {});
    });
    areNew &&= !placed.some(({ receipt }) => receipt.duplicate);
  }
  return areNew;
}

/**
 * Runs `add`. If the parent is cancelled meanwhile, cancels its children: that cancellation missed
 * the ones added after it.
 */
async function cancellingIfLost<Result>(
  { link, parent }: ChildrenCall,
  set: ChildSet,
  add: () => Promise<Result>,
): Promise<Result> {
  try {
    return await add();
  } catch (error) {
    const isLost = error instanceof StaleClaimError || error instanceof JobError;
    const isCancelled = isLost && (await entryOf(parent))?.state === "cancelled";
    if (isCancelled) await cancelChildren(link.jobs, set, {});
    throw error;
  }
}

async function plan(call: ChildrenCall, jobs: readonly RoutedJob[]): Promise<ChildSet> {
  const { link, items, parent } = call;
  const { route } = link.scope;
  const owner = ownerOf(parent.link.scope.route);
  const digest = digestOf(items);
  const { shardCount, addedMs } = await call.ahead ?? await lookUp(link, parent);
  const nonce = nonceOf(call, owner, digest, addedMs);
  const first = parseInt(digestOf([nonce]).slice(8), 16);
  const shards = jobs.map(({ to }, index) =>
    isBytes(to) ? route.shardOf(to) ?? 0 : (first + index) % shardCount
  );
  const set = { ...placeOf(link), nonce, count: jobs.length };
  return { ...set, ...shardCount > 1 && { shards }, digest, owner };
}

/**
 * The shared part of the children's ids. It is deterministic, so a restored parent finds the same
 * children. It changes if the parent restarts, its queue is recreated, or its group seeks.
 */
function nonceOf(
  { name, parent, store }: ChildrenCall,
  owner: string,
  digest: string,
  addedMs: bigint | undefined,
): string {
  const { shard, offset } = parent.job.claim;
  if (addedMs === undefined) return randomName();
  const place = [owner, parent.link.scope.group, store.epoch, shard, offset];
  // Each rerun of the call gets new children.
  const rerun = store.first(name, "forgotten");
  return digestOf([...place, name, digest, ...rerun ? [rerun.at] : []]) + addedMs.toString(36);
}

function placeOf({ scope: { route, group } }: QueueLink) {
  return { namespace: route.namespace, queue: route.name, group };
}

async function entryOf({ link, job: { claim } }: ChildrenCall["parent"]) {
  return (await link.ask(claim.shard, "deno.job_get", { offset: claim.offset }, {})).jobs[0];
}

/** Reads the results and failures of children, by index, and when the last one ended. */
async function readOutcomes({ name, link }: ChildrenCall, set: ChildSet) {
  const results = new Map<number, Uint8Array>();
  const failed = new Map<number, JobEntry | undefined>();
  let bytes = 0;
  let endedMs = 0;
  await forEachEnded(link, set, (job, index) => {
    if (job?.state !== "completed" || job.result_error !== undefined) failed.set(index, job);
    else results.set(index, job.result ?? new Uint8Array(0));
    endedMs = Math.max(endedMs, Number(job?.finished_ms ?? 0));
    if ((bytes += job?.result?.length ?? 0) > JOB_LIMITS.stepBytes) {
      throw stepLimit(`the results of "${name}" exceed ${JOB_LIMITS.stepBytes} bytes`);
    }
  });
  return { results, failed, endedMs };
}

/** Calls `visit` for each child that has finished, is dead or is unknown (`undefined`). */
function forEachEnded(
  link: QueueLink,
  set: ChildSet,
  visit: (job: JobEntry | undefined, index: number, shard: number) => void | Promise<void>,
): Promise<void> {
  return childBatches(set, JOB_LIMITS.waitBatch, async (shard, indexes) => {
    // Ask again for the children that were left out: the broker truncates a response that is too
    // large.
    for (let open = indexes, isCut = true; isCut && open.length > 0;) {
      const body = { offsets: [], ids: open.map((index) => childId(set, index)), wait_ms: 0 };
      const { ended, jobs, unknown } = await link.ask(shard, "deno.job_wait", body, {});
      for (const at of unknown) void visit(undefined, open[at]!, shard);
      for (const [at, job] of jobs.entries()) {
        const visiting = visit(job, open[ended[at]!]!, shard);
        if (visiting !== undefined) await visiting;
      }
      open = open.filter((_, at) => !ended.includes(at) && !unknown.includes(at));
      isCut = ended.length > 0;
    }
  });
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
