// Subject filters in requests (spec/client.md §7.7). Rule: they are sent only to a broker that
// applies them, because another one would ignore them and deliver every record.

import { DENO_FEATURE_SUBJECTS, filtersProblem } from "@felix/wire/internal";
import type { Negotiated } from "../config/features.ts";
import { InvalidArgumentError, UnsupportedError } from "../errors/classes.ts";

/** A copy of the option `subjects`, if it is given. @throws {InvalidArgumentError} */
export function checkedFilters(
  subjects: readonly string[] | undefined,
  operation: string,
): readonly string[] | undefined {
  if (subjects === undefined) return undefined;
  const message = filtersProblem(subjects);
  if (message !== null) throw new InvalidArgumentError({ message, operation });
  return [...subjects];
}

/** @throws {UnsupportedError} `request` has filters, and the broker does not apply them */
export function checkFiltersServed(
  { broker, negotiated }: { readonly broker: string; readonly negotiated: Negotiated | null },
  request: object,
  about: { readonly operation: string; readonly resource: string },
): void {
  if (!("subjects" in request) || (negotiated?.privateFeatures ?? 0) & DENO_FEATURE_SUBJECTS) {
    return;
  }
  const message = `${broker} cannot filter by subject: that needs Felix on Deno 0.4.0 or later`;
  throw new UnsupportedError({ message, ...about, broker, feature: "subjects" });
}
