// Requests about final runs and the output of jobs (spec/jobs.md §13, §14). Rule: a client that may
// not read the group reads the output of the jobs whose records it may read, and no other exists
// for it.

import { JOB_LIMITS } from "@felix/wire";
import type * as wire from "@felix/wire";
import { deliveryOf, GroupRefused, OUTPUT_ANSWER_BYTES } from "../../core/mod.ts";
import type { JobReference, OutputReader } from "../../core/mod.ts";
import { namesOf } from "../redirect.ts";
import type { JournalCall, Reply } from "../request_types.ts";
import { coversSubject, subjectPermissions } from "../streams/subject_permissions.ts";
import { originOf } from "./job_identity.ts";
import { check, referenceOf, retainedGroup } from "./job_requests.ts";

const NO_BYTES = new Uint8Array(0);
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

export async function onEnd(request: wire.QueueOnEndMessage, { groups }: JournalCall): Reply {
  await groups.finals.enable(retainedGroup(request)!);
  return { type: "cache_ok", request_id: request.request_id };
}

/** Bytes of memory that a `deno.output_write` holds while it is pending. */
export function writeBytes({ data }: wire.OutputWriteMessage): number {
  return data.reduce((sum, { length }) => sum + 64 + length, 0);
}

export async function write(request: wire.OutputWriteMessage, { groups }: JournalCall): Reply {
  const { offsets, attempts, tokens, positions, hashes, data, request_id } = request;
  checkLists(offsets, [attempts, tokens, positions, hashes, data]);
  check(data.some(({ length }) => length === 0) ? "append at least one byte" : null);
  await groups.jobs.enableOutputs();
  const group = groups.group(request.group);
  const append = (offset: bigint, at: number): Promise<void> => {
    const claim = deliveryOf({ offset, attempts: attempts[at]!, token: tokens[at]! });
    const from = { position: positions[at]!, hash: hashes[at]! };
    return groups.jobs.outputs.append(group, claim, from, data[at]!);
  };
  const appendAll = () => Promise.allSettled(offsets.map(append));
  const outcomes = await groups.jobs.bounded(writeBytes(request), appendAll);
  const stale: number[] = [];
  const full: number[] = [];
  for (const [index, outcome] of outcomes.entries()) {
    if (outcome.status === "fulfilled") continue;
    const error = outcome.reason;
    if (error instanceof GroupRefused && error.code === "stale_claim") stale.push(index);
    else if (error instanceof GroupRefused && error.reason === "job_memory") full.push(index);
    else throw error;
  }
  return { type: "deno.output_written", request_id, stale, full };
}

export async function find(request: wire.OutputFindMessage, call: JournalCall): Reply {
  const { groups, groups: { queries }, shard, stopWaiting } = call;
  const { wait_ms, request_id } = request;
  const group = groups.group(request.group);
  const reference = referenceOf(request);
  const isInStream = (): boolean => true;
  const job = await mayRead(reference, call)
    ? await queries.wait(group, reference, wait_ms, stopWaiting, isInStream)
    : null;
  // The id may have passed to a job with another key during the wait.
  const found = job !== null && await mayRead(job.offset ?? reference, call);
  await shard.log!.confirm();
  if (!found) return { type: "deno.job_page", request_id, jobs: [] };
  const { offset, request: nonce, lastRequest } = job;
  const entry: wire.JobEntry = {
    state: offset === undefined ? job.state as "delayed" | "cancelled" : "waiting",
    priority: 0,
    attempts: 0,
    ...offset !== undefined && { offset: BigInt(offset), ...originOf(call, offset) },
    ...nonce !== undefined && { nonce },
    ...lastRequest !== undefined && { last_nonce: lastRequest },
  };
  return { type: "deno.job_page", request_id, jobs: [entry] };
}

/** Bytes charged for a pending response to `deno.output_read`; see `eventsBytes`. */
export function readBytes({ offsets }: wire.OutputReadMessage): number {
  return OUTPUT_ANSWER_BYTES + 64 * offsets.length;
}

export async function read(request: wire.OutputReadMessage, call: JournalCall): Reply {
  const { offsets, positions, hashes, wait_ms, request_id } = request;
  const { groups, shard, stopWaiting } = call;
  checkLists(offsets, [positions, hashes]);
  const readers: OutputReader[] = [];
  const unknown: wire.OutputPart[] = [];
  for (const [index, each] of offsets.entries()) {
    const offset = Number(each);
    readers.push({ offset, position: positions[index]!, hash: hashes[index]! });
    const isKnown = offset < shard.tail && (call.mayReadGroup || await mayRead(offset, call));
    if (!isKnown) unknown.push({ index, data: NO_BYTES, state: "unknown" });
  }
  const parts = unknown.length > 0
    ? unknown
    : await groups.jobs.outputs.read(groups.group(request.group), readers, wait_ms, stopWaiting);
  await shard.log!.confirm();
  return { type: "deno.output_page", request_id, parts };
}

/** Whether the client may read a job's output. @throws {StorageError} */
async function mayRead(job: JobReference, call: JournalCall): Promise<boolean> {
  if (call.mayReadGroup) return true;
  const { context, client, shard, groups } = call;
  const permissions = subjectPermissions(context, client.grants, "stream.read", namesOf(shard));
  if (typeof permissions === "boolean") return permissions;
  const key = await groups.queries.keyOf(job);
  return key !== undefined && coversSubject(permissions, decoder.decode(key));
}

/** @throws {GroupRefused} */
function checkLists(offsets: readonly bigint[], lists: readonly (readonly unknown[])[]): void {
  const isValid = offsets.length > 0 && offsets.length <= JOB_LIMITS.batch &&
    lists.every(({ length }) => length === offsets.length);
  check(isValid ? null : `name 1 to ${JOB_LIMITS.batch} jobs, each with an item in every list`);
}
