// Error responses of the control plane (spec/controlplane.md §2.1). A request that gets no response
// fails with another error class, which tells whether it may have been applied.

import { brand, FelixError } from "../../errors/felix_error.ts";
import type { FelixErrorInit, RetryClass } from "../../errors/felix_error.ts";

/**
 * The control plane rejected a request. `code` comes from its response: `not_found`,
 * `already_exists`, `conflict`, `forbidden`, `unauthorized`, `validation_error`, `unavailable` and
 * others.
 */
export class AdminError extends FelixError {
  /** Name of the class. */
  override readonly name = "AdminError";
  /** HTTP status of the response. */
  readonly status: number;
  /** Builds the error from a response. */
  constructor(status: number, code: string, init: FelixErrorInit) {
    super(code, { ...init, brokerCode: code });
    this.status = status;
  }
}

brand({ AdminError });

/** Classifies an error response by whether the request can safely be retried. */
export function retryClassOf(status: number, code: string, isWrite: boolean): RetryClass {
  if (![502, 503, 504].includes(status)) return "fatal";
  const mayBeDone = code === "unavailable" || status !== 503;
  return isWrite && mayBeDone ? "outcome_unknown" : "retry";
}
