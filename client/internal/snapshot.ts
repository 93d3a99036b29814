// Copies the arguments of a call that has to wait, because their owner may change them meanwhile.

import { isBytes, isDate, isPlain } from "./realm.ts";

/** A deep copy of plain objects, arrays, bytes and dates. Other objects are shared. */
export function snapshot<Value>(value: Value): Value {
  const copies = new Map<object, Record<string, unknown>>();
  const copyOf = (each: unknown): unknown => {
    if (typeof each !== "object" || each === null) return each;
    if (isBytes(each)) return Uint8Array.prototype.slice.call(each);
    if (isDate(each)) return new Date(each);
    if (!Array.isArray(each) && !isPlain(each)) return each;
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
