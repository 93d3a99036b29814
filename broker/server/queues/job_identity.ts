// Ties a job to the stream that it was added to, and to the caller that awaits it (spec/jobs.md §1,
// §6). Rule: neither changes with a failover, a restart or a new token.

import type { Message } from "@felix/wire";
import { createHash } from "node:crypto";
import type { JobReference, StreamShard } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import type { ClientInfo } from "../negotiation.ts";
import { writes } from "../record_forms.ts";
import type { JournalCall } from "../request_types.ts";

const OWNER_BYTES = 16;

/** The `origin` to report with a shard's offsets, unless its stream has no identity. */
export function originOf(
  { context, shard }: Pick<JournalCall, "context" | "shard">,
): { readonly origin?: string } {
  const origin = writes(context, "deno_job_terms") ? nameOf(shard) : "0";
  return origin === "0" ? {} : { origin };
}

/**
 * Whether an offset that was reported with `origin` may name a job of this shard. A restored stream
 * has a new origin, and does not know the one under which its jobs were added.
 */
export function hasOrigin(
  { cluster }: BrokerContext,
  shard: StreamShard,
  origin: string,
  offset: bigint,
): boolean {
  if (origin === nameOf(shard)) return true;
  // On a standalone broker, only a restore begins a generation.
  if (cluster === null) return offset < (shard.log?.generations.latest?.start ?? 0);
  const { tenant, namespace, stream: name } = shard.stream.definition;
  return cluster.isRestored?.({ tenant, namespace, name }) ?? false;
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
