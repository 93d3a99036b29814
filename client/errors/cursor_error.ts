// Builds a `CursorError` from the broker's response.

import type { SubscribeCursorErrorMessage } from "@felix/wire";
import type { FailureContext } from "./broker_failure.ts";
import { CursorError } from "./classes.ts";

/** The error for an offset that cannot be read. */
export function cursorError(
  { reason, requested, available, trim_headers, diverged }: SubscribeCursorErrorMessage,
  context: FailureContext,
): CursorError {
  return new CursorError(reason === "too_old" ? "cursor_too_old" : "cursor_in_future", {
    ...(diverged ? { detail: { reason: "diverged" } } : {}),
    message: diverged
      ? `the records read from offset ${available} on were lost in a failover; ` +
        "read again from there to get those that replaced them"
      : `offset ${requested} cannot be read (${reason}); the nearest available is ${available}`,
    ...context,
    requested,
    available,
    trimHeaders: trim_headers,
  });
}
