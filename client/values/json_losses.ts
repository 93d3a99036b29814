// Finds what JSON changes in silence, such as a `Set` that becomes `{}`. A value with a `toJSON` of
// its own choice, such as a `Date`, does not count, but an invalid `Date` does.

/** Text that such a value leaves in JSON. Without any, the value need not be searched. */
const TRACES = /\{\}|\{"0":|\{"type":"Buffer"|null/;
/** How many values a search visits, so that it costs little beside a large encoding. */
const MAX_VISITS = 1000;
const LOSSY_TAGS = ["Set", "Map", "Error", "RegExp", "Promise", "ArrayBuffer"];
const INVALID_DATE = "JSON stores an invalid Date as null, which a schema may read as 1970; " +
  "check the date before you write it";

function notPreserved(kind: string): string {
  return `JSON does not preserve ${kind}; use plain data, or a codec`;
}

/** Describes the first part of `value` that `json`, its encoding, has lost, and what to do. */
export function lostIn(value: unknown, json: string): string | undefined {
  if (!TRACES.test(json)) return undefined;
  const pending = [value];
  for (const each of pending) {
    if (typeof each === "number" && !Number.isFinite(each)) return notPreserved(`${each}`);
    if (typeof each !== "object" || each === null) continue;
    if (ArrayBuffer.isView(each)) return notPreserved("bytes");
    const tag = Object.prototype.toString.call(each).slice("[object ".length, -1);
    if (tag === "Date" && Number.isNaN(each.valueOf())) return INVALID_DATE;
    if ("toJSON" in each) continue;
    if (LOSSY_TAGS.includes(tag)) return notPreserved(`${tag} objects`);
    const members = Array.isArray(each) ? each : Object.values(each);
    pending.push(...members.slice(0, MAX_VISITS - pending.length));
  }
  return undefined;
}
