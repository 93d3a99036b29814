// Finds what JSON would empty in silence, such as a `Set` that becomes `{}` (spec/client.md §21).
// Rule: a value with a `toJSON` of its own choice, such as a `Date`, counts as what that returns.

import { isArrayBuffer, isDate, isError, isMap, isPlain, isSet } from "../internal/realm.ts";

/** A part of a value that JSON cannot carry. */
export interface Loss {
  /** What the part is, such as "a Set". */
  readonly what: string;
  /** What to write instead. */
  readonly remedy: string;
  /** The names that lead to the part. */
  readonly path: string[];
}

/** The tags of objects that JSON stores as their primitive value. */
const BOXED = ["[object String]", "[object Number]", "[object Boolean]"];

/** A sentence about `loss`, in the value called `root`. */
export function describeLoss({ what, remedy, path }: Loss, root: string): string {
  return `${[root, ...path].join(".")} is ${what}, which JSON cannot store: ${remedy}`;
}

/**
 * The first part of `value` that JSON cannot carry. It runs for every write, so it allocates
 * nothing for plain data. `value` must not be circular. `name` is its name or index in its holder.
 */
export function lossIn(
  value: unknown,
  takesBigints: boolean,
  name: string | number = "",
): Loss | undefined {
  if (typeof value !== "object") return lossOfPrimitive(value, takesBigints);
  if (value === null) return undefined;
  if (typeof (value as { toJSON?: unknown }).toJSON === "function") {
    return lossInOwnJson(value, takesBigints, `${name}`);
  }
  return lossInMembers(value, takesBigints);
}

function lossInMembers(value: object, takesBigints: boolean): Loss | undefined {
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) {
      const loss = lossIn(value[at], takesBigints, at);
      if (loss !== undefined) return within(`${at}`, loss);
    }
    return undefined;
  }
  const own = value.constructor === Object ? undefined : lossOfObject(value);
  if (own !== undefined) return own;
  for (const name in value) {
    const member = (value as Record<string, unknown>)[name];
    // A method is no content.
    if (typeof member === "string" || typeof member === "function") continue;
    if (!Object.prototype.hasOwnProperty.call(value, name)) continue;
    const loss = lossIn(member, takesBigints, name);
    if (loss !== undefined) return within(name, loss);
  }
  return undefined;
}

function lossInOwnJson(value: object, takesBigints: boolean, name: string): Loss | undefined {
  if (value instanceof Date || isDate(value)) {
    return Number.isNaN(value.getTime()) ? lost("an invalid Date", "check the date") : undefined;
  }
  // The JSON of a `Buffer` comes back as an object without a length.
  if (ArrayBuffer.isView(value)) return lossOfObject(value);
  const json = (value as { toJSON(name: string): unknown }).toJSON(name);
  if (typeof json !== "object" || json === null) return lossOfPrimitive(json, takesBigints);
  return lossInMembers(json, takesBigints);
}

function lossOfPrimitive(value: unknown, takesBigints: boolean): Loss | undefined {
  switch (typeof value) {
    case "number":
      return Number.isFinite(value) ? undefined : lost(`${value}`, "write null or a finite number");
    case "bigint":
      // Some programs give bigints a `toJSON`.
      if (takesBigints || "toJSON" in BigInt.prototype) return undefined;
      return lost("a bigint", "write String(value), or pass a codec");
    case "function":
    case "symbol":
      return lost(`a ${typeof value}`, "write plain data");
    default:
      return undefined;
  }
}

/** What JSON would lose of an object without `toJSON`, apart from its members. */
export function lossOfObject(value: object): Loss | undefined {
  if (isPlain(value)) return undefined;
  const tag = Object.prototype.toString.call(value);
  const name = value.constructor?.name || tag;
  const what = `${/^[AEIO]/.test(name) ? "an" : "a"} ${name}`;
  if (isSet(value)) return lost(what, "write [...set], or pass a codec");
  if (isMap(value)) return lost(what, "write [...map] or Object.fromEntries(map), or pass a codec");
  if (isError(value)) return lost(what, "write its message");
  if (ArrayBuffer.isView(value) || isArrayBuffer(value)) {
    return lost(what, "write base64 text or an array of numbers, or pass a codec");
  }
  if (tag === "[object Promise]") return lost(what, "await it");
  if (BOXED.includes(tag) || Object.keys(value).length > 0) return undefined;
  // An instance without members is empty, unless its class has a way to read hidden ones.
  const mayHide = tag !== "[object Object]" ||
    Reflect.ownKeys(Object.getPrototypeOf(value)).length > 1;
  return mayHide ? lost(what, "write the plain data that you need of it") : undefined;
}

function lost(what: string, remedy: string): Loss {
  return { what, remedy, path: [] };
}

function within(name: string, loss: Loss): Loss {
  loss.path.unshift(name);
  return loss;
}
