// Requests between a parent job's queue and its children's queue (spec/jobs.md §8). Brokers never
// talk to each other about jobs, so clients send these.

import { JOB_LIMITS } from "@felix/wire";
import { NotFoundError } from "../errors/classes.ts";
import type { CallOptions } from "../types.ts";
import { JSON_CODEC } from "./job_content.ts";
import type { ParentPlace } from "./job_meta.ts";
import type { Jobs } from "./jobs.ts";
import { QueueLink } from "./queue_link.ts";
import { childId, type ChildSet, decodeSteps } from "./step_format.ts";

/** Maximum concurrent requests per call. */
const IN_FLIGHT = 16;
/**
 * Once a parent releases its children's ids, they stay reserved for this long, which outlasts every
 * retry of the request that added them.
 */
const RELEASED_MS = 300_000;

/** A count of finished children (wake-ups) large enough to end any parent job's wait. */
export const ALL_WAKES = 2 ** 30;

/** Splits the children into per-shard batches of up to `size` indexes and calls `ask` for each. */
export async function childBatches(
  { count, shards }: ChildSet,
  size: number,
  ask: (shard: number, indexes: number[]) => Promise<unknown>,
): Promise<void> {
  const batches: [shard: number, indexes: number[]][] = [];
  const open = new Map<number, number[]>();
  for (let index = 0; index < count; index++) {
    const shard = shards?.[index] ?? 0;
    if ((open.get(shard)?.length ?? size) === size) {
      open.set(shard, []);
      batches.push([shard, open.get(shard)!]);
    }
    open.get(shard)!.push(index);
  }
  let next = 0;
  await Promise.all(Array.from({ length: IN_FLIGHT }, async () => {
    try {
      while (next < batches.length) await ask(...batches[next++]!);
    } finally {
      next = Infinity;
    }
  }));
}

/** Retains the ids and outcomes of children for `holdMs`; `null` releases them. */
export function holdChildren(link: QueueLink, set: ChildSet, holdMs: number | null): Promise<void> {
  return childBatches(set, JOB_LIMITS.batch, (shard, indexes) => {
    const ids = indexes.map((index) => childId(set, index));
    return link.ask(shard, "deno.job_hold", { ids, hold_ms: BigInt(holdMs ?? RELEASED_MS) }, {});
  });
}

/** Cancels the unfinished children listed in the stored steps of a cancelled job. */
export async function cancelChildrenIn(
  jobs: Jobs,
  steps: readonly Uint8Array[] | undefined,
  options: CallOptions,
): Promise<void> {
  const entries = decodeSteps(steps);
  for (const { name, children } of entries) {
    const isReleased = entries.some((other) => other.name === name && other.kind === "released");
    if (children !== undefined && !isReleased) await cancelChildren(jobs, children, options);
  }
}

/** Cancels children, running ones and their own children included. */
export async function cancelChildren(
  jobs: Jobs,
  set: ChildSet,
  options: CallOptions,
): Promise<void> {
  const link = linkTo(jobs, set);
  try {
    await childBatches(set, 1, async (shard, [index]) => {
      const body = { id: childId(set, index!), force: true };
      const { steps } = await link.ask(shard, "deno.job_cancel", body, options);
      await cancelChildrenIn(jobs, steps, options);
    });
    await holdChildren(link, set, null);
  } catch (error) {
    if (!(error instanceof NotFoundError)) throw error;
  }
}

/**
 * Wakes parent jobs. While a request for a parent is in flight, its further wake-ups are merged
 * into one request.
 */
export class ParentWakes {
  readonly #jobs: Jobs;
  readonly #parents = new Map<string, { count: number; sent: Promise<void> }>();

  constructor(jobs: Jobs) {
    this.#jobs = jobs;
  }

  /**
   * Notifies a parent job that `count` children have finished. Resolves once that was sent or has
   * failed; after a failure, the parent's own timer wakes it.
   */
  wake(parent: ParentPlace, count: number): Promise<void> {
    const key = JSON.stringify(parent);
    const known = this.#parents.get(key);
    if (known !== undefined && known.count > 0) {
      known.count = Math.min(known.count + count, ALL_WAKES);
      return known.sent;
    }
    const batch = { count, sent: known?.sent ?? Promise.resolve() };
    this.#parents.set(key, batch);
    return batch.sent = batch.sent.then(async () => {
      const body = { offset: BigInt(parent.offset), count: batch.count };
      batch.count = 0;
      try {
        await linkTo(this.#jobs, parent).ask(parent.shard, "deno.job_wake", body, {});
      } catch (error) {
        const fields = { queue: parent.queue, reason: String(error) };
        this.#jobs.groups.context.core.hooks.log("warn", "a parent job was not woken", fields);
      }
      if (this.#parents.get(key) === batch) this.#parents.delete(key);
    });
  }
}

function linkTo(jobs: Jobs, { namespace, queue, group }: ChildSet | ParentPlace): QueueLink {
  const { core, routes } = jobs.groups.context;
  const route = routes.route("stream", namespace, queue);
  return new QueueLink(jobs, { tenant: core.settings.tenant, group, route }, JSON_CODEC);
}
