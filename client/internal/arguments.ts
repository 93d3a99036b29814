// Checks of a call's arguments. Rule: a wrong argument throws `InvalidArgumentError` before
// anything is sent.

import { InvalidArgumentError } from "../errors/classes.ts";

/** Validates a numeric option, or returns `fallback`. @throws {InvalidArgumentError} */
export function checkNumber(
  value: number | undefined,
  name: string,
  fallback: number,
  limits: { readonly least: number; readonly most?: number; readonly whole?: boolean },
  operation = "group.consume",
): number {
  if (value === undefined) return fallback;
  const { least, most = Infinity, whole = false } = limits;
  if (value >= least && value <= most && (!whole || Number.isSafeInteger(value))) return value;
  const range = most === Infinity ? `at least ${least}` : `${least} to ${most}`;
  throw new InvalidArgumentError({ message: `${name} must be ${range}, not ${value}`, operation });
}

/** Throws `problem` as an `InvalidArgumentError`, unless it is `null`. */
export function refuse(problem: string | null, operation: string): void {
  if (problem !== null) throw new InvalidArgumentError({ message: problem, operation });
}

/** Validates that a value is an integer in a range. @throws {InvalidArgumentError} */
export function whole(
  value: number,
  name: string,
  least: number,
  max: number,
  operation: string,
): number {
  return checkNumber(value ?? NaN, name, 0, { least, most: max, whole: true }, operation);
}
