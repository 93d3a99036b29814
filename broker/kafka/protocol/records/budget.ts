// The memory that decoding one request may allocate beyond the frame itself (K2).

import { ErrorCode, KafkaError } from "../errors.ts";

/** The memory that decoding one request's batches may still allocate. */
export interface DecodeBudget {
  /** Decreases with each decompressed byte, record and header. */
  remainingBytes: number;
}

export function overBudget(): KafkaError {
  return new KafkaError(ErrorCode.MESSAGE_TOO_LARGE, "the request's records are too large");
}

/** Takes `bytes` from the budget, or throws `MESSAGE_TOO_LARGE` and takes nothing. */
export function charge(budget: DecodeBudget, bytes: number): void {
  if (bytes > budget.remainingBytes) throw overBudget();
  budget.remainingBytes -= bytes;
}
