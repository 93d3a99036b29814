// A caller's permissions as the bit sets of Kafka's ACL operations (spec/kafka.md §3), from which
// tools decide what to offer.

import { type Call, pathOf } from "./call.ts";
import { allows } from "./groups/group_access.ts";

const READ = 1 << 3;
const WRITE = 1 << 4;
const CREATE = 1 << 5;
const DELETE = 1 << 6;
const ALTER = 1 << 7;
const DESCRIBE = 1 << 8;
const DESCRIBE_CONFIGS = 1 << 10;
const ALTER_CONFIGS = 1 << 11;
const IDEMPOTENT_WRITE = 1 << 12;

/** The operations on a topic that the caller may see. */
export function topicOperations({ caller }: Call, topic: string): number {
  const given = (action: string, operations: number) =>
    caller.grants.allows(action, `stream:${pathOf(caller, topic)}`) ? operations : 0;
  if (caller.grants.onlyCreates?.(pathOf(caller, topic))) return DESCRIBE | CREATE;
  return DESCRIBE | DESCRIBE_CONFIGS | given("stream.read", READ) | given("stream.append", WRITE) |
    given("stream.create", CREATE) | given("stream.manage", DELETE | ALTER | ALTER_CONFIGS);
}

/** The operations on a group that the caller may describe. */
export function groupOperations(call: Call, group: string): number {
  return DESCRIBE | (allows(call, "group.consume", group) ? READ : 0) |
    (allows(call, "group.manage", group) ? DELETE : 0);
}

/** The operations on the cluster. `CREATE` means that the caller may create any topic. */
export function clusterOperations(call: Call): number {
  return DESCRIBE | DESCRIBE_CONFIGS | IDEMPOTENT_WRITE | (topicOperations(call, "*") & CREATE);
}
