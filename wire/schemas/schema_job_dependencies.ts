// Tables of dependencies (spec/jobs.md §12), members in the order they are written.

import {
  DEPENDENCY_CHANGE,
  DEPENDENCY_COUNT,
  DEPENDENCY_ENTRY,
  DEPENDENCY_SOURCE,
  DEPENDENCY_STATE,
} from "../messages/value_shapes.ts";
import { BOOL, list, message, optional, required, TEXT, U32, U64 } from "./json_schema.ts";
import { type MessageSchema, word } from "./json_schema.ts";
import { GROUP } from "./schema_job_steps.ts";

const TABLE = required("table", TEXT);

export const JOB_DEPENDENCY_MESSAGES: readonly MessageSchema[] = [
  message(
    "deno.dependency_write",
    ...GROUP,
    TABLE,
    optional("id", TEXT),
    optional("offset", U64),
    required("changes", list(DEPENDENCY_CHANGE)),
    optional("action", word("wait", "release", "delete")),
  ),
  message(
    "deno.dependency_read",
    ...GROUP,
    TABLE,
    required("start", U32),
    required("limit", U32),
    optional("state", DEPENDENCY_STATE),
    optional("with_values", BOOL),
  ),
  message(
    "deno.dependency_page",
    required("request_id", U64),
    required("status", word("missing", "idle", "waiting", "ready")),
    required("counts", list(DEPENDENCY_COUNT)),
    required("entries", list(DEPENDENCY_ENTRY)),
    optional("next", U32),
  ),
  message("deno.dependency_scan", ...GROUP, optional("source", TEXT), optional("after", U64)),
  message(
    "deno.dependency_survey",
    required("request_id", U64),
    required("ready", list(TEXT)),
    required("sources", list(DEPENDENCY_SOURCE)),
    required("entries", list(DEPENDENCY_ENTRY)),
    optional("next", U64),
  ),
];
