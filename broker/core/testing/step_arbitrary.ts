// Random steps for the property tests of the broker core. Used by tests only.

import fc from "fast-check";

/** An alternative for `fc.oneof`: a step of this kind with random fields, chosen by its weight. */
export function stepOf<Kind extends string, Fields extends object>(
  weight: number,
  kind: Kind,
  fields: { [Name in keyof Fields]: fc.Arbitrary<Fields[Name]> },
): fc.WeightedArbitrary<Fields & { kind: Kind }> {
  const values = fc.record(fields) as fc.Arbitrary<Fields>;
  return { weight, arbitrary: values.map((each) => ({ kind, ...each })) };
}
