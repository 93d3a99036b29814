// Why a group did not do what a client asked: codes and retry classes of spec/semantics.md §8. The
// message is for the client.

export class GroupRefused extends Error {
  override readonly name = "GroupRefused";

  /** `retry`: whether the same request can succeed later. */
  constructor(
    readonly code: "invalid_request" | "stale_claim" | "limit_exceeded" | "overloaded",
    readonly retry: "fatal" | "retry",
    message: string,
    readonly reason?: string,
  ) {
    super(message);
  }
}

/** The request makes no sense for this record or group. */
export function invalid(message: string): GroupRefused {
  return new GroupRefused("invalid_request", "fatal", message);
}

/** The delivery that the request names is no longer current. */
export function stale(offset: number, attempts: number): GroupRefused {
  const message = `the claim on offset ${offset} (delivery ${attempts}) is no longer valid`;
  return new GroupRefused("stale_claim", "fatal", message);
}

/** The record has not been delivered since the group's state was rebuilt; a retry can succeed. */
export function notHandedOut(offset: number): GroupRefused {
  const message = `offset ${offset} has not been delivered yet`;
  return new GroupRefused("stale_claim", "retry", message);
}

/** The group was deleted after this worker had polled it. */
export function removed(group: string): GroupRefused {
  const message = `the group ${group} was deleted while this worker was running`;
  return new GroupRefused("invalid_request", "fatal", message, "group_removed");
}
