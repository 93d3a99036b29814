// Broker statistics (spec/wire.md §4.11), with members in encoding order.

import { BOOL, list, message, optional, required, TEXT, U32, U64 } from "./json_schema.ts";
import type { MessageSchema } from "./json_schema.ts";
import { CONNECTION_ENTRY } from "../messages/value_shapes.ts";

export const STATS_MESSAGES: readonly MessageSchema[] = [
  message("deno.broker_stats", required("request_id", U64), optional("with_connections", BOOL)),
  message(
    "deno.broker_stats_info",
    required("request_id", U64),
    required("node_id", TEXT),
    required("uptime_ms", U64),
    required("published", U64),
    required("delivered", U64),
    required("acknowledged", U64),
    required("cache_requests", U64),
    required("full_writes", U64),
    required("failed_logs", U32),
    required("damaged_logs", U32),
    optional("disk_bytes", U64),
    optional("disk_free_bytes", U64),
    optional("certificate_listener", TEXT),
    optional("certificate_expires_at_ms", U64),
    optional("version", TEXT),
    optional("memory_bytes", U64),
    optional("connection_count", U32),
    optional("connections", list(CONNECTION_ENTRY)),
  ),
];
