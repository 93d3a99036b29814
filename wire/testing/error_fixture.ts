// The outcome of decoding, for tests that compare it with an expected error code.

import { assertInstanceOf } from "@std/assert";
import { WireError } from "../wire_error.ts";

/** The code of the `WireError` that `read` throws, or "read" if it succeeds. */
export function errorCodeOf(read: () => unknown): string {
  try {
    read();
  } catch (error) {
    assertInstanceOf(error, WireError);
    return error.code;
  }
  return "read";
}
