// The error with which a group refuses a client's request. Its codes and retry classes are those of
// spec/semantics.md §8. Its message is sent to the client.

import type { Delivery } from "./claim.ts";

export class GroupRefused extends Error {
  override readonly name = "GroupRefused";

  /** `retry`: whether the same request can succeed later. */
  constructor(
    readonly code:
      | "invalid_request"
      | "stale_claim"
      | "limit_exceeded"
      | "overloaded"
      | "shard_unavailable",
    readonly retry: "fatal" | "retry",
    message: string,
    readonly reason?: string,
  ) {
    super(message);
  }
}

/** The error for a request that is not valid for this record or group. */
export function invalid(message: string): GroupRefused {
  return new GroupRefused("invalid_request", "fatal", message);
}

/** The error for a request that refers to a claim that has expired or been superseded. */
export function stale({ offset, attempts = 0 }: Delivery): GroupRefused {
  const message = `the claim on offset ${offset} (delivery ${attempts}) is no longer valid`;
  return new GroupRefused("stale_claim", "fatal", message);
}

/** The error for a request about a record that has not been delivered yet. It is retryable. */
export function notHandedOut(offset: number): GroupRefused {
  const message = `offset ${offset} has not been delivered yet`;
  return new GroupRefused("stale_claim", "retry", message);
}

/** The error for a poll that finds records while its shard is handed over. It is retryable. */
export function moving(): GroupRefused {
  const message = "the shard is moving to another broker";
  return new GroupRefused("shard_unavailable", "retry", message, "moving");
}

/** The error for a worker whose group was deleted after the worker had first polled it. */
export function removed(group: string): GroupRefused {
  const message = `the group ${group} was deleted while this worker was running`;
  return new GroupRefused("invalid_request", "fatal", message, "group_removed");
}

/** The error for a member that relies on the group's settings, which a deletion has removed. */
export function settingsGone(group: string): GroupRefused {
  const message = `the group ${group} no longer has its settings: it was deleted`;
  return new GroupRefused("invalid_request", "fatal", message, "group_settings_gone");
}

/** The error for an ordered group that has lost unread records. Clients read the two offsets. */
export function overtaken(group: string, offset: number, base: number): GroupRefused {
  const message = `the ordered group ${group} needs offset ${offset}, but the oldest is ${base}: ` +
    "seek the group to continue without the removed records; to make retention wait for it, " +
    "run `felix queue update STREAM --namespace NAMESPACE --group GROUP --keep true`";
  return new GroupRefused("invalid_request", "fatal", message, "cursor_too_old");
}

/** The error for a poll while a member may still finish removed records. It is retryable. */
export function mayBeOvertaken(): GroupRefused {
  const message = "records were removed that a member of the ordered group may still finish";
  return new GroupRefused("overloaded", "retry", message);
}
