// Copies the arguments of a call, because their owner may change them while the call waits.

import { isArrayBuffer, isBytes, isDate, isMap, isPlain, isSet } from "./realm.ts";

const isReference = (value: unknown): value is object =>
  typeof value === "object" && value !== null;

/**
 * A deep copy of plain objects and arrays, with their bytes, dates, maps, sets and `Headers`. Other
 * objects, such as signals, are shared; users' own values are encoded before a call waits.
 */
export function snapshot<Value>(value: Value): Value {
  if (!isReference(value)) return value;
  if (value.constructor === Object && isFlat(value)) return { ...value };
  const copies = new Map<object, Record<string, unknown>>();
  const copyOf = (each: unknown): unknown => {
    if (!isReference(each)) return each;
    if (!Array.isArray(each) && !isPlain(each)) return copyOfBuiltIn(each);
    if (!copies.has(each)) {
      copies.set(each, Array.isArray(each) ? each.slice() as never : { ...each });
    }
    return copies.get(each);
  };
  const result = copyOf(value) as Value;
  // The loop also visits the copies that it adds, so no depth can overflow the stack.
  for (const copy of copies.values()) {
    for (const name of Object.keys(copy)) copy[name] = copyOf(copy[name]);
  }
  return result;
}

function isFlat(value: object): boolean {
  for (const name in value) {
    if (name !== "signal" && isReference(value[name as keyof object])) return false;
  }
  return true;
}

function copyOfBuiltIn(value: object): object {
  if (isBytes(value)) return new Uint8Array(value);
  if (isArrayBuffer(value)) return value.slice(0);
  if (isDate(value)) return new Date(value);
  if (isMap(value)) return new Map(value);
  if (isSet(value)) return new Set(value);
  return Reflect.get(value, Symbol.toStringTag) === "Headers"
    ? new Headers(value as Headers)
    : value;
}
