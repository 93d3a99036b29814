// Conditional and partial requests (RFC 9110 §13 and §14, spec/http.md §7). Rule: a condition is
// honoured or refused, never ignored by a request that changes something.

import type { EntryVersion } from "@felix/client/internal";
import { invalid, Problem } from "./problem.ts";
import type { Call, Route } from "./route.ts";

/** One member of a list of entity tags, with the separators before it. */
const TAG = /[\s,]*(W\/)?"([^"]*)"\s*(?:,[\s,]*|$)/gy;
/** The text of our own tags: a version, and the log that it belongs to unless that is unknown. */
const VERSION = /^(0|[1-9]\d{0,15})(?:-([\d.]+))?$/;

/** A tag in a request; `entry` is `null` if it is not one of ours. */
interface Tag {
  readonly isWeak: boolean;
  readonly entry: EntryVersion | null;
}

/** The `If-Match` and `If-None-Match` of a request. */
export interface Conditions {
  readonly match: readonly Tag[] | "*" | undefined;
  readonly noneMatch: readonly Tag[] | "*" | undefined;
}

/** Refuses the conditions and ranges that `route` does not declare. @throws {Problem} */
export function refuseUnhonoured({ method, headers }: Route, header: Call["header"]): void {
  const refuse = (name: string, lowerCase: string): void => {
    if (header(lowerCase) === undefined || headers?.[name] !== undefined) return;
    throw invalid(`this request cannot honour ${name}`);
  };
  refuse("If-Match", "if-match");
  // Nothing has a modification date. With If-Match, the date must be ignored (RFC 9110 §13.1.4).
  if (header("if-match") === undefined) refuse("If-Unmodified-Since", "if-unmodified-since");
  // A full response satisfies the remaining headers of a read.
  if (method === "GET") return;
  refuse("If-None-Match", "if-none-match");
  refuse("Content-Range", "content-range");
  refuse("Range", "range");
}

export function etagOf({ version, logId }: EntryVersion): string {
  return logId !== undefined ? `"${version}-${logId}"` : `"${version}"`;
}

/** @throws {Problem} a header is malformed */
export function conditionsOf({ header }: Call): Conditions {
  return {
    match: tagsOf("If-Match", header("if-match")),
    noneMatch: tagsOf("If-None-Match", header("if-none-match")),
  };
}

function tagsOf(name: string, text: string | undefined): Conditions["match"] {
  if (text === undefined || text === "*") return text;
  const found = [...text.matchAll(TAG)];
  if (text === "" || found.reduce((length, [whole]) => length + whole.length, 0) !== text.length) {
    throw invalid(`${name} must be ETags, with their quotes, or *`);
  }
  return found.map(([, weak, tag]) => ({ isWeak: weak !== undefined, entry: entryIn(tag!) }));
}

function entryIn(tag: string): EntryVersion | null {
  const [, digits, logId] = VERSION.exec(tag) ?? [];
  return digits === undefined ? null : { version: BigInt(digits), ...logId && { logId } };
}

/** The version that the conditions require, if they name exactly one: no read is needed then. */
export function onlyVersion({ match, noneMatch }: Conditions): EntryVersion | null {
  if (noneMatch !== undefined || typeof match !== "object" || match.length !== 1) return null;
  return match[0]!.isWeak ? null : match[0]!.entry;
}

/** The first condition that does not hold for an entry or its absence; `null` if all hold. */
export function failedCondition(
  { match, noneMatch }: Conditions,
  entry: EntryVersion | null,
): keyof Conditions | null {
  const isIn = (tags: readonly Tag[] | "*", allowsWeak: boolean) =>
    entry !== null &&
    (tags === "*" || tags.some((tag) => (allowsWeak || !tag.isWeak) && isSame(tag.entry, entry)));
  if (match !== undefined && !isIn(match, false)) return "match";
  return noneMatch !== undefined && isIn(noneMatch, true) ? "noneMatch" : null;
}

/** Without a log id, the version alone decides. */
function isSame(one: EntryVersion | null, other: EntryVersion): boolean {
  return one?.version === other.version &&
    (one.logId === undefined || other.logId === undefined || one.logId === other.logId);
}

/**
 * The bytes `[start, end)` that `Range` asks for; `null` for the whole value, which is also the
 * answer to several ranges, another unit, or an `If-Range` that does not hold. @throws {Problem}
 */
export function rangeOf(
  { header }: Call,
  entry: EntryVersion,
  length: number,
): readonly [start: number, end: number] | null {
  const [, first, last] = /^bytes=(\d*)-(\d*)$/i.exec(header("range") ?? "") ?? [];
  if ((!first && !last) || length === 0) return null;
  const ifRange = header("if-range");
  if (ifRange !== undefined && !isSame(entryIn(/^"(.*)"$/.exec(ifRange)?.[1] ?? ""), entry)) {
    return null;
  }
  const start = first ? Number(first) : Math.max(0, length - Number(last));
  const end = first && last ? Math.min(Number(last) + 1, length) : length;
  if (start < end) return [start, end];
  const headers = { "content-range": `bytes */${length}` };
  throw new Problem(416, "range_not_satisfiable", `the value has ${length} bytes`, headers);
}
