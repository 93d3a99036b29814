// Waiting for any of many jobs (spec/jobs.md §6), members in the order they are written.

import { list, message, optional, required, TEXT, U32, U64 } from "./json_schema.ts";
import type { MessageSchema } from "./json_schema.ts";
import { JOB_ENTRY } from "../messages/value_shapes.ts";

export const JOB_WAIT_MESSAGES: readonly MessageSchema[] = [
  message(
    "deno.job_wait",
    required("tenant_id", TEXT),
    required("namespace", TEXT),
    required("stream", TEXT),
    required("shard", U32),
    required("request_id", U64),
    required("group", TEXT),
    required("offsets", list(U64)),
    required("ids", list(TEXT)),
    optional("nonces", list(U32)),
    required("wait_ms", U32),
    optional("log_id", TEXT),
    optional("origin", TEXT),
  ),
  message(
    "deno.job_waited",
    required("request_id", U64),
    required("ended", list(U32)),
    required("jobs", list(JOB_ENTRY)),
    required("unknown", list(U32)),
  ),
  message(
    "deno.job_watch",
    required("tenant_id", TEXT),
    required("namespace", TEXT),
    required("stream", TEXT),
    required("shard", U32),
    required("request_id", U64),
    required("group", TEXT),
    required("offsets", list(U64)),
    required("entries", list(U32)),
    required("wait_ms", U32),
  ),
  message("deno.job_watched", required("request_id", U64), required("entries", list(U32))),
];
