// Ties a job to the stream that it was added to, and to the caller that awaits it (spec/jobs.md §1,
// §6). Rule: neither changes with a failover, an upgrade, a restore or a new token.

import type { Message } from "@felix/wire";
import { createHash } from "node:crypto";
import type { JobReference, StreamShard } from "../../core/mod.ts";
import type { ClientInfo } from "../negotiation.ts";
import { writes } from "../record_forms.ts";
import type { JournalCall } from "../request_types.ts";

const OWNER_BYTES = 16;
const NO_ORIGIN = {};

/** Makes the ids of a shard's new jobs name its stream, unless that has no identity. */
export function nameNewJobs({ context, shard, groups }: JournalCall): void {
  const { ledger } = groups.jobs;
  if (ledger.origin !== undefined || !writes(context, "deno_job_terms")) return;
  if (nameOf(shard) !== "0") ledger.origin = nameOf(shard);
}

/** The `origin` to report with an offset. */
export function originOf({ groups }: JournalCall, offset: number): { readonly origin?: string } {
  const origin = groups.jobs.ledger.originAt(offset);
  return origin === undefined ? NO_ORIGIN : { origin };
}

/** The `origin` of `records`, if they all have the same. */
export function sharedOriginOf(
  { groups: { jobs: { ledger } } }: JournalCall,
  records: readonly { readonly offset: number }[],
): string | undefined {
  const origin = records[0] && ledger.originAt(records[0].offset);
  return records.every(({ offset }) => ledger.originAt(offset) === origin) ? origin : undefined;
}

/**
 * Whether an offset that was reported with `origin` names a job of this shard. The stream's own
 * origin always does, since a broker of 0.4.0 drops the stored ones.
 */
export function hasOrigin(call: JournalCall, origin: string, offset: bigint): boolean {
  return origin === originOf(call, Number(offset)).origin || origin === nameOf(call.shard);
}

function nameOf({ stream: { definition } }: StreamShard): string {
  return (definition.incarnation ?? definition.creation ?? 0).toString(36);
}

/** What a job's terms store of the principal that awaits it in `group`. */
export function ownerOf({ grants }: ClientInfo, group: string | undefined): Uint8Array {
  const hash = createHash("sha256").update(JSON.stringify([grants.subject, group]));
  return hash.digest().subarray(0, OWNER_BYTES);
}

/** Whether the caller awaits every job that a request names. @throws {StorageError} */
export async function awaitsAll(
  request: Message,
  { client, groups }: JournalCall,
): Promise<boolean> {
  if (!("group" in request)) return false;
  const own = ownerOf(client, request.group);
  for (const job of referencesOf(request)) {
    const owner = await groups.queries.ownerOf(job);
    if (!own.every((byte, at) => byte === owner?.[at])) return false;
  }
  return true;
}

function referencesOf(request: Message): JobReference[] {
  if (request.type === "deno.job_wait") {
    const { offsets, ids, nonces } = request;
    return [
      ...offsets.map(Number),
      ...ids.map((id, at) => ({ id, request: nonces?.[at] || undefined })),
    ];
  }
  const { id = "", offset, nonce } = request as Extract<Message, { type: "deno.job_get" }>;
  return [offset === undefined ? { id, request: nonce } : Number(offset)];
}
