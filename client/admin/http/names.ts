// Converts between the API's JSON and TypeScript objects. Names become camelCase; resources are
// always identified by `tenant`, `namespace` and `name`; monotonic counters become bigint.
// User-defined names (labels) are unchanged.

/** Fields that are renamed, not just converted to camelCase. */
const NAMES: Readonly<Record<string, string>> = {
  tenant_id: "tenant",
  stream: "name",
  cache: "name",
  routing: "keyMapping",
};

/** Counters that grow for the lifetime of a cluster. */
const COUNTERS = new Set([
  "generation",
  "seq",
  "next_seq",
  "incarnation",
  "lag_records",
  "durable_offset",
]);

/** Enum fields of streams and caches whose values the API spells in PascalCase. */
const CATALOG_WORDS = new Set(["consistency", "delivery"]);

/** All enum fields, in PascalCase or snake_case. */
const WORDS = new Set([...CATALOG_WORDS, "kind", "routing"]);

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

/** Converts a response body to this package's naming. */
export function fromBody(body: unknown): unknown {
  if (Array.isArray(body)) return body.map(fromBody);
  if (!isObject(body)) return body;
  return Object.fromEntries(
    Object.entries(body).map(([name, value]) => [
      NAMES[name] ?? camel(name),
      memberOf(name, value),
    ]),
  );
}

function memberOf(name: string, value: unknown): unknown {
  if (name === "labels") return value;
  if (COUNTERS.has(name) && typeof value === "number") return BigInt(value);
  if (WORDS.has(name) && typeof value === "string") return lowered(camel(value));
  return fromBody(value);
}

/** Converts a caller's object to a request body. */
export function toBody(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toBody);
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [
      snake(name),
      CATALOG_WORDS.has(name) && typeof member === "string" ? catalogWord(member) : toBody(member),
    ]),
  );
}

/** Converts an enum value to the API's PascalCase: `atLeastOnce` becomes `AtLeastOnce`. */
export function catalogWord(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

function lowered(word: string): string {
  return word.charAt(0).toLowerCase() + word.slice(1);
}

function camel(name: string): string {
  return name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

/** Converts camelCase to snake_case: `displayName` becomes `display_name`. */
export function snake(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}
