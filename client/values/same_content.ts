// Compares values by their content (spec/client.md §21). Their encodings would not tell: a codec
// may encrypt with a random nonce, and a schema may reorder members.

import { isArrayBuffer, isDate, isMap, isSet } from "../internal/realm.ts";

type Members = Record<string, unknown>;

/** Whether two values have the same content. A member that is `undefined` counts as absent. */
export function isSame(one: unknown, other: unknown): boolean {
  if (Object.is(one, other) || one === other) return true;
  if (typeof one === "function") return typeof other === "function";
  if (typeof one !== "object" || typeof other !== "object" || !one || !other) return false;
  const items = itemsOf(one);
  const others = itemsOf(other);
  if (items !== null && others !== null) {
    return items.length === others.length && items.every((item, at) => isSame(item, others[at]));
  }
  if (items !== null || others !== null) return false;
  const names = new Set([...Object.keys(one), ...Object.keys(other)]);
  return [...names].every((name) => isSame(Reflect.get(one, name), Reflect.get(other, name)));
}

/** The content of an object that does not show it as members; `null` for any other object. */
function itemsOf(value: object): readonly unknown[] | null {
  if (Array.isArray(value)) return value;
  if (isArrayBuffer(value)) return Array.from(new Uint8Array(value));
  if (isMap(value) || isSet(value) || ArrayBuffer.isView(value)) {
    return Array.from(value as Iterable<unknown>);
  }
  const { toJSON } = value as Members;
  return typeof toJSON === "function" ? [toJSON.call(value)] : null;
}

/**
 * Whether `copy` is plain data with exactly the members of `value`, so that the bytes of either
 * stand for both. It runs for every typed write, and answers false when in doubt.
 */
export function isPlainCopy(value: unknown, copy: unknown): boolean {
  if (value === copy) return true;
  if (typeof value !== "object" || typeof copy !== "object" || !value || !copy) return false;
  const { constructor } = value;
  if (constructor !== copy.constructor) return false;
  if (constructor === Date) return isDate(copy) && value.valueOf() === copy.valueOf();
  if ((value as Members)["toJSON"] !== undefined) return false;
  if (Array.isArray(value)) {
    if (!Array.isArray(copy) || value.length !== copy.length) return false;
    for (let at = 0; at < value.length; at++) if (!isPlainCopy(value[at], copy[at])) return false;
    return true;
  }
  if (constructor !== Object) return false;
  let count = 0;
  for (const name in value) {
    const member = (value as Members)[name];
    if (member === undefined) continue;
    const other = (copy as Members)[name];
    if (member !== other && !isPlainCopy(member, other)) return false;
    count++;
  }
  return count === Object.keys(copy).length;
}
