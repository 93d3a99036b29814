// Finds what JSON changes in silence, such as a `Set` that becomes `{}`. A value with a `toJSON` of
// its own choice, such as a `Date`, does not count.

/** Text that such a value leaves in JSON. Without any, the value need not be searched. */
const TRACES = /\{\}|\{"0":|\{"type":"Buffer"|null/;
/** How many values a search visits, so that it costs little beside a large encoding. */
const MAX_VISITS = 1000;
const LOSSY_TAGS = ["Set", "Map", "Error", "RegExp", "Promise", "ArrayBuffer"];

/** The kind of the first part of `value` that `json`, its encoding, has lost. */
export function lostIn(value: unknown, json: string): string | undefined {
  if (!TRACES.test(json)) return undefined;
  const pending = [value];
  for (const each of pending) {
    if (typeof each === "number" && !Number.isFinite(each)) return `${each}`;
    if (typeof each !== "object" || each === null) continue;
    if (ArrayBuffer.isView(each)) return "bytes";
    if ("toJSON" in each) continue;
    const tag = Object.prototype.toString.call(each).slice("[object ".length, -1);
    if (LOSSY_TAGS.includes(tag)) return `${tag} objects`;
    const members = Array.isArray(each) ? each : Object.values(each);
    pending.push(...members.slice(0, MAX_VISITS - pending.length));
  }
  return undefined;
}
