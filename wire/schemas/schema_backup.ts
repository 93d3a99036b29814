// Backup and restore (spec/backup.md), members in the order they are written.

import { list, message, optional, required, TEXT, U64 } from "./json_schema.ts";
import type { MessageSchema } from "./json_schema.ts";
import { BACKUP_LOG, BACKUP_SHARD, HELD_LOG } from "../messages/value_shapes.ts";

export const BACKUP_MESSAGES: readonly MessageSchema[] = [
  message("deno.backup_list"),
  message("deno.backup_catalog", optional("document", TEXT)),
  message("deno.backup_open", required("shard", BACKUP_SHARD), required("held", list(HELD_LOG))),
  message(
    "deno.backup_opened",
    required("logs", list(BACKUP_LOG)),
    required("now_micros", U64),
    required("steady_ms", U64),
  ),
  message("deno.backup_read"),
  message("deno.restore_open", required("shard", BACKUP_SHARD), optional("bytes", U64)),
  message("deno.restore_log", required("log", BACKUP_LOG)),
  message("deno.restore_commit"),
];
