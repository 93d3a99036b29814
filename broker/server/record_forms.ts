// The forms of records that a broker writes, and batches it takes (spec/wire-next.md §4.4). Rule:
// a member of a cluster writes no form before its fleet has enabled it, so that no broker meets one
// that it cannot read; what cannot be stored whole is refused, never stored in part.

import { MAX_PUBLISHER_BYTES } from "@felix/storage";
import { hasReservedHeader } from "@felix/wire";
import type { Grants } from "../auth/grants.ts";
import { bodyBytes, hasRecordOver, publisherBytes } from "../core/mod.ts";
import type { RecordBatch, StreamShard } from "../core/mod.ts";
import type { ClusterView } from "./cluster_view.ts";
import { REFUSAL } from "./refusal.ts";
import type { Refusal } from "./refusal.ts";

/** Largest single record (spec/wire.md §1.7). */
export const MAX_RECORD_BYTES = 8 * 1024 * 1024;

/** The forms, by the names of their fleet features. */
export const RECORD_FORMS = [
  "atomic_commit",
  "head_trim",
  "record_headers",
  "publisher_principal",
  "deno_jobs",
  "deno_job_records",
] as const;

/** One of them. */
export type RecordForm = typeof RECORD_FORMS[number];

/** Who decides on them. */
export interface FormContext {
  readonly settings: { readonly recordHeaders: boolean; readonly recordPublishers: boolean };
  readonly cluster: Pick<ClusterView, "features"> | null;
}

/** Whether records of a form are written now. */
export function writes({ settings, cluster }: FormContext, form: RecordForm): boolean {
  if (cluster?.features !== undefined) return cluster.features.has(form);
  if (form === "publisher_principal") return settings.recordPublishers;
  return form !== "record_headers" || settings.recordHeaders;
}

/** Refuses what needs a form that is not. */
export function notEnabled({ cluster }: FormContext, form: RecordForm): Refusal {
  const cure = cluster?.features === undefined
    ? "see FELIX_RECORD_HEADERS"
    : `run \`felix feature finalize ${form}\` once every broker has it`;
  return { code: "feature_not_enabled", message: `${form} is not enabled: ${cure}`, reason: form };
}

/** Why a request that needs a form is refused; `null`: it is not. */
export function featureRefusal(context: FormContext, form: RecordForm | undefined): Refusal | null {
  if (form === undefined) return null;
  if (!writes(context, form)) return notEnabled(context, form);
  if (form === "deno_job_records") return featureRefusal(context, "deno_jobs");
  return form === "deno_jobs" ? featureRefusal(context, "record_headers") : null;
}

/** What records call the bearer of a token; `null`: its name does not fit. */
export function principalOf({ subject }: Grants): string | null {
  const bytes = new TextEncoder().encode(subject).length;
  return bytes === 0 || bytes > MAX_PUBLISHER_BYTES ? null : subject;
}

/** The publisher of what `principal` writes to a shard: live readers get none that a log lacks. */
export function publisherOn(
  context: FormContext,
  { log }: StreamShard,
  principal: string | null,
): string | null {
  return log === null || writes(context, "publisher_principal") ? principal : null;
}

/** Why a shard does not take a batch; `null`: it may. */
export function batchRefusal(shard: StreamShard, batch: RecordBatch): Refusal | null {
  if (batch.blocks && hasReservedHeader(batch.blocks)) return REFUSAL.reservedHeader;
  if (shard.log?.isOverfull) return REFUSAL.overfull;
  if (publisherBytes(shard, batch) > 2 * MAX_RECORD_BYTES) return REFUSAL.tooManyRecords;
  const mayBeTooLarge = bodyBytes(batch) > MAX_RECORD_BYTES;
  return mayBeTooLarge && hasRecordOver(batch, MAX_RECORD_BYTES) ? REFUSAL.recordTooLarge : null;
}
