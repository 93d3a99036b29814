// Jobs and workers for tests on a `GroupWorld`.

import { type GroupWorld, PLAIN_POLL, textOf } from "./group_fixture.ts";
import type { JobState } from "../shared/group_types.ts";
import { NO_BLOCK } from "../../stream/record_batch.ts";
import type { AddedJob, NewJob } from "../jobs/add_jobs.ts";

let sequence = 0;

/** Builds a job with no id, delay or priority, unless `fields` sets them. */
export function job(text: string, fields: Partial<NewJob> = {}): NewJob {
  const body = { payload: new TextEncoder().encode(text), block: NO_BLOCK, publisher: null };
  const plain = { priority: 0, attempts: 0, id: null, dedupeMs: 0, dueMs: null, replace: false };
  return { ...body, ...plain, ...fields };
}

/** A job with a one-letter key and no headers. */
export function keyed(text: string, key: string): NewJob {
  return job(text, { block: Uint8Array.of(1, 0, 0, 0, 1, key.charCodeAt(0), 0, 0, 0, 0) });
}

/** Adds jobs for the group `workers`. */
export function add(world: GroupWorld, ...jobs: NewJob[]): Promise<AddedJob[]> {
  return world.groups.jobs.add(
    { producer: "p", sequence: ++sequence, jobs, source: world.source },
    "workers",
  );
}

/** Adds jobs whose payloads are their offsets. */
export function addNumbered(
  world: GroupWorld,
  length: number,
  fields: Partial<NewJob> = {},
): Promise<AddedJob[]> {
  return add(world, ...Array.from({ length }, (_, at) => job(`${world.log.tail + at}`, fields)));
}

/** Polls as a job worker. `got` lists the claimed jobs as `offset#attempts`. */
export async function claim(
  world: GroupWorld,
  maxRecords: number,
  { id = 1, free = Infinity, waitMs = 0 } = {},
): Promise<{ got: string; token: number }> {
  const group = world.group();
  const worker = { id, token: group.nextToken(), free, isDurable: true };
  const holder = { ...PLAIN_POLL.holder, worker: id };
  const records = await group.poll({ ...PLAIN_POLL, maxRecords, waitMs, holder, worker });
  return { got: textOf(records), token: worker.token };
}

/** The offsets of all jobs in one state, page by page. */
export async function listed(
  world: GroupWorld,
  state: JobState,
  isDescending = false,
): Promise<number[]> {
  const offsets: number[] = [];
  let after: string | undefined;
  do {
    const page = await world.groups.queries.list(world.group(), state, after, isDescending);
    offsets.push(...page.items.map(({ offset }) => offset!));
    after = page.next ?? undefined;
  } while (after !== undefined);
  return offsets;
}
