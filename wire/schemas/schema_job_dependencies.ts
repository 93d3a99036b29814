// Tables of dependencies (spec/jobs.md §12), members in the order they are written.

import { BOOL, BYTES, list, message, optional, required, TEXT, U32, U64 } from "./json_schema.ts";
import { type MessageSchema, object, word } from "./json_schema.ts";
import { GROUP } from "./schema_job_steps.ts";

const STATES = ["pending", "completed", "failed", "ignored", "dropped", "removed", "drained"];
const STATE = required("state", word(...STATES));
const TABLE = required("table", TEXT);
const SOURCE = required("source", TEXT);
const DEPENDENCY = [
  SOURCE,
  required("id", TEXT),
  required("tag", U32),
  STATE,
  optional("value", BYTES),
];
const CHANGE = object(
  ...DEPENDENCY,
  required("from", list(word(...STATES, "absent"))),
  optional("ends_wait", BOOL),
);
const ENTRY = object(...DEPENDENCY, TABLE, required("index", U32), required("version", U64));

export const JOB_DEPENDENCY_MESSAGES: readonly MessageSchema[] = [
  message(
    "deno.dependency_write",
    ...GROUP,
    TABLE,
    optional("id", TEXT),
    optional("offset", U64),
    required("changes", list(CHANGE)),
    optional("action", word("wait", "release", "delete")),
  ),
  message(
    "deno.dependency_read",
    ...GROUP,
    TABLE,
    required("start", U32),
    required("limit", U32),
    optional("state", word(...STATES)),
    optional("with_values", BOOL),
  ),
  message(
    "deno.dependency_page",
    required("request_id", U64),
    required("status", word("missing", "idle", "waiting", "ready")),
    required("counts", list(object(STATE, required("count", U32)))),
    required("entries", list(ENTRY)),
    optional("next", U32),
  ),
  message("deno.dependency_scan", ...GROUP, optional("source", TEXT), optional("after", U64)),
  message(
    "deno.dependency_survey",
    required("request_id", U64),
    required("ready", list(TEXT)),
    required("sources", list(object(SOURCE, required("revision", TEXT)))),
    required("entries", list(ENTRY)),
    optional("next", U64),
  ),
];
