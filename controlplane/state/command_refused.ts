// The error for a rejected command, identical on every member. The codes are those of the API
// (spec/controlplane.md §2.1).

export type RefusalCode =
  | "already_exists"
  | "already_initialized"
  | "conflict"
  | "fenced"
  | "forbidden"
  | "invalid"
  | "not_found"
  | "not_finalized"
  | "stale_assignment"
  | "still_serving";

export class CommandRefused extends Error {
  override readonly name = "CommandRefused";

  /** `message` is for the caller. */
  constructor(readonly code: RefusalCode, message: string) {
    super(message);
  }
}
