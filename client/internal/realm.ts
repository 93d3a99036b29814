// Recognizes built-in values whichever realm made them. Under Jest, jsdom or `node:vm`, a program
// has several `Error`, `Date` and `Uint8Array` classes, and `instanceof` knows only one of each.

function hasTag(value: unknown, tag: string): boolean {
  return typeof value === "object" && Object.prototype.toString.call(value) === tag;
}

export function isError(value: unknown): value is Error {
  return value instanceof Error || hasTag(value, "[object Error]") ||
    hasTag(value, "[object DOMException]");
}

export function isDate(value: unknown): value is Date {
  return hasTag(value, "[object Date]");
}

export function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array ||
    (ArrayBuffer.isView(value) && hasTag(value, "[object Uint8Array]"));
}

export function isArrayBuffer(value: unknown): value is ArrayBuffer {
  return hasTag(value, "[object ArrayBuffer]");
}

export function isMap(value: unknown): value is ReadonlyMap<unknown, unknown> {
  return hasTag(value, "[object Map]");
}

export function isSet(value: unknown): value is ReadonlySet<unknown> {
  return hasTag(value, "[object Set]");
}

/** Whether an object is an object literal, or has no prototype. */
export function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
