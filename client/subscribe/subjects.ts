// Subject filters in requests (spec/client.md §7.7). Rule: they are sent only to a broker that
// applies them, because another one would ignore them and deliver every record.

import { DENO_FEATURE_NEWEST, DENO_FEATURE_SUBJECTS, filtersProblem } from "@felix/wire/internal";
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

/** @throws {UnsupportedError} the broker would ignore `subjects` or `newest` in `request` */
export function checkFiltersServed(
  { broker, negotiated }: { readonly broker: string; readonly negotiated: Negotiated | null },
  request: object,
  about: { readonly operation: string; readonly resource: string },
): void {
  const need = (member: string, bit: number, feature: string, what: string) => {
    if (!(member in request) || (negotiated?.privateFeatures ?? 0) & bit) return;
    const message = `${broker} cannot ${what}`;
    throw new UnsupportedError({ message, ...about, broker, feature });
  };
  need("subjects", DENO_FEATURE_SUBJECTS, "subjects", "filter by subject");
  need("newest", DENO_FEATURE_NEWEST, "last", "find the last records");
}
