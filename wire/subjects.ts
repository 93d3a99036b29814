// The syntax and limits of subjects and their filters (spec/semantics.md §4.10), which the client
// and the broker check alike.

/** Bit of `deno_features`: `subscribe` and `stream_read` may have `subjects`. */
export const DENO_FEATURE_SUBJECTS = 0x02;
/** Bit of `deno_features`: `stream_read` may have `newest`. */
export const DENO_FEATURE_NEWEST = 0x04;
/** Bit of `deno_features`: a group's settings may have `whole_shard`. */
export const DENO_FEATURE_SHARD_ORDER = 0x200;

const MAX_FILTERS = 256;
const MAX_TOKENS = 16;
const MAX_BYTES = 256;

/** Why `filters` is not a valid list of subject filters; `null` if it is valid. */
export function filtersProblem(filters: readonly string[]): string | null {
  if (!Array.isArray(filters) || filters.length === 0 || filters.length > MAX_FILTERS) {
    return `subjects must be a list of 1 to ${MAX_FILTERS} filters`;
  }
  for (const filter of filters) {
    if (typeof filter !== "string" || !filter.isWellFormed()) return "a filter must be text";
    if (filter.length > MAX_BYTES || new TextEncoder().encode(filter).length > MAX_BYTES) {
      return `a filter has at most ${MAX_BYTES} bytes`;
    }
    const tokens = filter.split(".");
    const named = `the filter ${JSON.stringify(filter)}`;
    if (tokens.length > MAX_TOKENS) return `${named} has more than ${MAX_TOKENS} tokens`;
    if (tokens.includes("")) return `${named} has an empty token`;
    if (tokens.slice(0, -1).includes(">")) return `${named} may have > only as its last token`;
  }
  return null;
}

/** Why a record cannot be published with `subject`; `null` if it can. */
export function subjectProblem(subject: string): string | null {
  if (typeof subject !== "string") return "a subject must be text";
  if (!/(?:^|\.)[*>]?(?:\.|$)/.test(subject)) return null;
  const named = JSON.stringify(subject.slice(0, MAX_BYTES));
  return `the subject ${named} has an empty token or a wildcard, which only filters may have`;
}
