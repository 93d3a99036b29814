// Arbitrary message bodies, derived from the field tables.

import fc from "fast-check";
import type { Field, Primitives } from "../messages/fields.ts";

const PRIMITIVES: Record<keyof Primitives, fc.Arbitrary<unknown>> = {
  bool: fc.boolean(),
  int8: fc.integer({ min: -128, max: 127 }),
  int16: fc.integer({ min: -32768, max: 32767 }),
  int32: fc.integer(),
  int64: fc.maxSafeInteger(),
  string: fc.string({ unit: "binary" }),
  uuid: fc.uint8Array({ minLength: 16, maxLength: 16 }),
  bytes: fc.oneof(fc.uint8Array(), fc.nat(6000).map((length) => new Uint8Array(length).fill(7))),
};

/**
 * Generates bodies as `version` decodes them: fields absent in that version have their defaults.
 */
export function anyBody(fields: readonly Field[], version: number): fc.Arbitrary<object> {
  const entries = fields.map(({ name, type, isArray, ...field }) => {
    if (version < field.minVersion || version > field.maxVersion) {
      return [name, fc.constant(isArray ? [] : field.fallback)];
    }
    const element = typeof type === "string" ? PRIMITIVES[type] : anyBody(type, version);
    const value = isArray ? fc.array(element, { maxLength: 3 }) : element;
    return [name, version >= field.nullableFrom ? fc.option(value) : value];
  });
  return fc.record(Object.fromEntries(entries), { noNullPrototype: true });
}
