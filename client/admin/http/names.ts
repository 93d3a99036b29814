// How the API's bodies look in TypeScript, and back. Rules: names are lower camel; what names a
// stream, cache or shard is `tenant`, `namespace` and `name` everywhere; numbers that only count up
// are bigint. What users named themselves is left as it is.

/** Members with a name of their own. */
const NAMES: Readonly<Record<string, string>> = {
  tenant_id: "tenant",
  stream: "name",
  cache: "name",
  routing: "keyMapping",
};

/** Members that count up for as long as a cluster lives. */
const COUNTERS = new Set([
  "generation",
  "seq",
  "next_seq",
  "incarnation",
  "lag_records",
  "durable_offset",
]);

/** Members that hold a word of the catalog, which is written `LikeThis` there. */
const CATALOG_WORDS = new Set(["consistency", "delivery"]);

/** Members that hold a word of the API, written in one way or another. */
const WORDS = new Set([...CATALOG_WORDS, "kind", "routing"]);

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

/** Body of an answer as this package shows it. */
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

/** Body of a request from what a caller gave. */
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

/** `atLeastOnce` as the catalog writes it: `AtLeastOnce`. */
export function catalogWord(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

function lowered(word: string): string {
  return word.charAt(0).toLowerCase() + word.slice(1);
}

function camel(name: string): string {
  return name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

/** `displayName` as `display_name`. */
export function snake(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}
