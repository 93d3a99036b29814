// The limits of a publish with ids (spec/semantics.md §5.4), which the client and the broker check
// alike.

import { JOB_LIMITS, nameProblem } from "./messages/job_limits.ts";
import type { PublishIds } from "./messages/messages_publish.ts";

/** Bit of `deno_features`: the broker serves `deno.publish_checked`. */
export const DENO_FEATURE_CHECKED_PUBLISHES = 0x100;
/** Bit of `deno_features`: no acked publish overtakes one that a change of leader has refused. */
export const DENO_FEATURE_PUBLISH_FENCES = 0x800;
/** Bit of `deno_features`: the broker follows the `check` of a `publish_width`. */
export const DENO_FEATURE_MIXED_KEYS = 0x8000;

/** Whether a refusal with this code makes the broker refuse the shard's later publishes. */
export function raisesFence(code: string | undefined): boolean {
  return code === "not_leader" || code === "shard_unavailable";
}

/** Maximum records in one publish with ids. */
export const MAX_RECORDS_WITH_IDS = 10_000;

/** Why a publish of `count` records cannot have these ids; `null` if it can. */
export function idsProblem({ ids, dedupe_ms }: PublishIds, count: number): string | null {
  if (count > MAX_RECORDS_WITH_IDS) {
    return `a publish with ids has at most ${MAX_RECORDS_WITH_IDS} records`;
  }
  if (ids.length !== 1 && ids.length !== count) return "give one id, or an id for each record";
  if (dedupe_ms < 1n || dedupe_ms > JOB_LIMITS.timeMs) {
    return `dedupeMs must be from 1 to ${JOB_LIMITS.timeMs}`;
  }
  return ids.map((id) => nameProblem("an id", id)).find((problem) => problem !== null) ?? null;
}
