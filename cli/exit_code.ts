// Maps errors to exit codes (spec/operations.md §15). Scripts depend on them, so the mapping uses
// an error's code, never its message.

import { TransportError } from "@felix/transport";
import { FelixError } from "@felix/client";
import { OutputClosedError } from "./host.ts";

/** The meaning of each exit code, for help and documentation. */
export const EXIT_CODES: Readonly<Record<number, string>> = {
  0: "done",
  1: "other failure",
  2: "bad arguments or settings",
  3: "could not connect",
  4: "refused",
  5: "does not exist",
};

const CODES: Readonly<Record<string, number>> = {
  invalid_argument: 2,
  connection: 3,
  unauthenticated: 4,
  forbidden: 4,
  revoked: 4,
  stale_claim: 4,
  offset_mismatch: 4,
  not_found: 5,
  job_unknown: 5,
  unknown_node: 5,
  unknown_shard: 5,
  validation_error: 2,
};

export function exitCodeOf(error: unknown): number {
  if (error instanceof OutputClosedError) return 0;
  if (error instanceof TransportError && error.code === "bad_certificate") return 2;
  if (!(error instanceof FelixError)) return isMissingFile(error) ? 2 : 1;
  const code = CODES[error.code];
  if (code !== undefined) return code;
  return error.brokerCode === undefined || error.outcomeUnknown ? 1 : 4;
}

/** Whether the error means that a file given by the user cannot be read. */
function isMissingFile(error: unknown): boolean {
  return error instanceof Error && "code" in error &&
    ["ENOENT", "EACCES", "EISDIR"].includes(String(error.code));
}
