// The `data` of a record, claim, entry or change (spec/client.md §21). Rule: an invalid value
// throws only when it is read, also after a step has stored its holder.

import { FelixError } from "../errors/felix_error.ts";

/** A stored value as its schema's output, or why it has none. */
export type Outcome<Data> = { readonly data: Data } | { readonly error: unknown };

/** @throws {FelixError} `invalid_data`, or what the validator has thrown */
export function dataOf<Data>(outcome: Outcome<Data>): Data {
  if ("data" in outcome) return outcome.data;
  throw outcome.error;
}

/** Adds the member `data`. One that throws is hidden, so that the holder can still be logged. */
export function withData<Holder extends object, Data>(
  holder: Holder,
  outcome: Outcome<Data>,
): Holder & { readonly data: Data } {
  const member = "data" in outcome
    ? { value: outcome.data, enumerable: true }
    : { get: () => dataOf(outcome), enumerable: false };
  return Object.defineProperty(holder, "data", { ...member, configurable: true }) as never;
}

/** The member that `withData` has added, in the form in which a step stores it. */
export function storedData(holder: object): { data?: unknown; dataError?: string } {
  try {
    return "data" in holder ? { data: holder.data } : {};
  } catch (error) {
    return { dataError: String((error as Error)?.message) };
  }
}

/** Makes `data` throw again, if `storedData` has found that. */
export function restoredData<Holder extends object>(holder: Holder): Holder {
  if (!("dataError" in holder)) return holder;
  const error = new FelixError("invalid_data", {
    message: `${holder.dataError}`,
    operation: "read",
  });
  return withData(holder, { error });
}
