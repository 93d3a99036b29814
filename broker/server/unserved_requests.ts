// Requests of the protocol that need something this broker does not have (spec/wire.md §10): they
// are refused and their stream goes on, where a message that only a broker sends ends it.

import type { Message } from "@felix/wire";
import { isGroupRequest } from "./queues/group_requests.ts";

/** Served and advertised with durable storage. */
const REQUESTS: ReadonlySet<string> = new Set([
  "commit",
  "state_get",
  "trim_before",
  "publish_if",
  "stream_read",
  "offset_for_time",
  "cache_put_if",
  "cache_delete_if",
  "cache_watch",
  "counter_add",
  "counter_get",
]);

/** Whether a message that is not served here is a request at all. */
export function isUnservedRequest(message: Message): boolean {
  return REQUESTS.has(message.type) || isGroupRequest(message);
}

/** The answer to a request that this broker does not know or serve. */
export function unsupportedMessage(
  requestType: string,
  requestId?: bigint,
  extension?: string,
): Message {
  return {
    type: "unsupported",
    request_type: requestType,
    ...(extension === undefined ? {} : { extension }),
    ...(requestId === undefined ? {} : { request_id: requestId }),
  };
}
