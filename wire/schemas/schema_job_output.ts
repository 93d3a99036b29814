// Final runs and the output of jobs (spec/jobs.md §13, §14), members in the order they are written.

import { BYTES, list, message, optional, required, TEXT, U32, U64 } from "./json_schema.ts";
import type { MessageSchema } from "./json_schema.ts";
import { OUTPUT_PART } from "../messages/value_shapes.ts";
import { GROUP } from "./schema_job_steps.ts";

export const JOB_OUTPUT_MESSAGES: readonly MessageSchema[] = [
  message("deno.queue_on_end", ...GROUP),
  message(
    "deno.output_write",
    ...GROUP,
    required("offsets", list(U64)),
    required("attempts", list(U32)),
    required("tokens", list(U32)),
    required("positions", list(U32)),
    required("hashes", list(U32)),
    required("data", list(BYTES)),
    optional("log_id", TEXT),
  ),
  message(
    "deno.output_written",
    required("request_id", U64),
    required("stale", list(U32)),
    required("full", list(U32)),
  ),
  message(
    "deno.output_find",
    ...GROUP,
    optional("id", TEXT),
    optional("nonce", U32),
    optional("offset", U64),
    required("wait_ms", U32),
    optional("log_id", TEXT),
    optional("origin", TEXT),
  ),
  message(
    "deno.output_read",
    ...GROUP,
    required("offsets", list(U64)),
    required("positions", list(U32)),
    required("hashes", list(U32)),
    required("wait_ms", U32),
    optional("origin", TEXT),
  ),
  message("deno.output_page", required("request_id", U64), required("parts", list(OUTPUT_PART))),
];
