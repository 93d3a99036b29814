// Kafka consumer groups (spec/wire.md §4.11), with members in encoding order.

import { BOOL, list, message, optional, required, TEXT, U64 } from "./json_schema.ts";
import type { MessageSchema } from "./json_schema.ts";
import {
  KAFKA_GROUP_ENTRY,
  KAFKA_TOPIC_ENDS,
  KAFKA_TOPIC_GROUP,
} from "../messages/value_shapes.ts";

const SCOPE = [
  required("tenant_id", TEXT),
  required("namespace", TEXT),
  required("request_id", U64),
];

export const KAFKA_MESSAGES: readonly MessageSchema[] = [
  message("deno.kafka_groups", ...SCOPE, optional("topic", TEXT), optional("after", TEXT)),
  message(
    "deno.kafka_group_page",
    required("request_id", U64),
    required("groups", list(KAFKA_GROUP_ENTRY)),
    required("leaders", list(TEXT)),
    required("complete", BOOL),
    optional("next", TEXT),
  ),
  message("deno.kafka_ends", ...SCOPE, required("topics", list(KAFKA_TOPIC_GROUP))),
  message(
    "deno.kafka_ends_info",
    required("request_id", U64),
    required("topics", list(KAFKA_TOPIC_ENDS)),
    required("leaders", list(TEXT)),
  ),
];
