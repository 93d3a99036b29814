// Finds a schema under which a stored value has no single meaning (spec/client.md §21). Rule: it
// reports only two results that both exist and differ, and it never throws.

import { encode } from "./codec.ts";
import type { JobCodec, JobSchema } from "./value_types.ts";

const DIFFERS_BY_READ = "gives another result each time, so readers will disagree, as with a " +
  "random default; compute such values before you write, and give the handle a schema that only " +
  "describes what is stored";
const CHANGES_OUTPUT = "changes its own output, so a value that is read and written back is " +
  "converted twice; convert values before you write, and give the handle a schema that only " +
  "describes what is stored";

/** Says how `schema` is unstable for `payload`, which it has parsed to `output`; else `null`. */
export function instabilityOf(
  schema: JobSchema<unknown>,
  codec: JobCodec,
  payload: Uint8Array,
  output: unknown,
): string | null {
  const givesOther = (bytes: Uint8Array): boolean => {
    const result = schema["~standard"].validate(codec.decode(bytes));
    if (!("then" in result)) return !result.issues && !isSame(result.value, output);
    result.then(undefined, () => {});
    return false;
  };
  try {
    if (isSame(codec.decode(payload), output)) return null;
    if (givesOther(payload)) return DIFFERS_BY_READ;
    return givesOther(encode(codec, output, "validate")) ? CHANGES_OUTPUT : null;
  } catch {
    // A program that wrote this output back would get the same error, so nothing is silent.
    return null;
  }
}

/**
 * Whether two values have the same content. Their encodings would not tell: a codec may encrypt
 * with a random nonce, and a schema may reorder members.
 */
function isSame(one: unknown, other: unknown): boolean {
  if (one === other || Object.is(one, other)) return true;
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

/** The content of a date or a collection; `null` for any other object. */
function itemsOf(value: object): readonly unknown[] | null {
  if (Array.isArray(value)) return value;
  const tag = Object.prototype.toString.call(value);
  if (tag === "[object Date]") return [value.valueOf()];
  const isCollection = tag === "[object Map]" || tag === "[object Set]" ||
    ArrayBuffer.isView(value);
  return isCollection ? Array.from(value as Iterable<unknown>) : null;
}
