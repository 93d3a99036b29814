// The seed of the property tests and fuzzers. Rule: no test takes a seed from the clock or by
// chance, so that a second run tries the same inputs, and cannot hide a fault.

import { testVariable } from "./permissions.ts";

/** `TEST_SEED`, which `.ci/run` derives from the commit outside the gate; by default 1. */
export const TEST_SEED: number = Number(testVariable("TEST_SEED") || 1);

if (!Number.isSafeInteger(TEST_SEED) || TEST_SEED < 0) {
  throw new RangeError("TEST_SEED takes a whole number");
}
