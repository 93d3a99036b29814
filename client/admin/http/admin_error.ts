// What the control plane refuses (spec/controlplane.md §2.1). Rule: only an answer makes one of
// these; where none came, the error says whether the request may have been carried out.

import { FelixError } from "../../errors/felix_error.ts";
import type { FelixErrorInit, RetryClass } from "../../errors/felix_error.ts";

/**
 * The control plane answered and refused. `code` is its own: `not_found`, `already_exists`,
 * `conflict`, `forbidden`, `unauthorized`, `validation_error`, `unavailable` and others.
 */
export class AdminError extends FelixError {
  /** Name of the class. */
  override readonly name = "AdminError";
  /** HTTP status of the answer. */
  readonly status: number;
  /** Builds the failure from an answer. */
  constructor(status: number, code: string, init: FelixErrorInit) {
    super(code, { ...init, brokerCode: code });
    this.status = status;
  }
}

/** How a refused request may be sent again. */
export function retryClassOf(status: number, code: string, isWrite: boolean): RetryClass {
  if (![502, 503, 504].includes(status)) return "fatal";
  const mayBeDone = code === "unavailable" || status !== 503;
  return isWrite && mayBeDone ? "outcome_unknown" : "retry";
}
