// Finished jobs and reports (spec/jobs.md §10), members in the order they are written.

import { BOOL, BYTES, list, message, optional, required, TEXT, U32, U64 } from "./json_schema.ts";
import { type MessageSchema, word } from "./json_schema.ts";
import { GROUP } from "./schema_job_steps.ts";

const SELECTION = [...GROUP, required("state", word("completed", "dead")), required("limit", U32)];

export const JOB_FINISHED_MESSAGES: readonly MessageSchema[] = [
  message(
    "deno.job_finished",
    ...SELECTION,
    optional("skip", U32),
    optional("descending", BOOL),
    optional("min_age_ms", U64),
  ),
  message(
    "deno.job_prune",
    ...SELECTION,
    optional("keep", U32),
    optional("as_of", U64),
    optional("min_age_ms", U64),
  ),
  message("deno.job_retry", ...GROUP, required("offsets", list(U64))),
  message("deno.job_remove", ...GROUP, required("offsets", list(U64)), optional("log_id", TEXT)),
  message(
    "deno.job_offsets",
    required("request_id", U64),
    required("offsets", list(U64)),
    optional("count", U64),
  ),
  message(
    "deno.job_report",
    ...GROUP,
    required("offset", U64),
    optional("origin", TEXT),
    required("progress", BYTES),
    required("progress_version", U64),
    optional("data", BYTES),
  ),
  message(
    "deno.job_reported",
    required("request_id", U64),
    required("stored", BOOL),
    required("progress_version", U64),
    optional("progress", BYTES),
  ),
];
