// Ties a job to the stream that it was added to (spec/jobs.md §1).
// Rule: a job's origin does not change with a failover, an upgrade or a restore.

import type { StreamShard } from "../../core/mod.ts";
import { writes } from "../record_forms.ts";
import type { JournalCall } from "../request_types.ts";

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
