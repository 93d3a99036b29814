// Error codes and retry classes, as text and as numbers (spec/wire.md §7). Both lists are
// extensible: a reader preserves an unknown code and follows its retry class, and treats an unknown
// class as `fatal`.

/** What a client may do after an error (spec/wire.md §7.1). */
export type RetryClass = "retry" | "retry_after" | "redirect" | "outcome_unknown" | "fatal";

/** The error codes that this version knows (spec/wire.md §7.2). */
export type ErrorCode =
  | "unauthenticated"
  | "forbidden"
  | "not_found"
  | "invalid_request"
  | "shard_unavailable"
  | "not_leader"
  | "quorum_timeout"
  | "leadership_lost"
  | "unacknowledged"
  | "overloaded"
  | "limit_exceeded"
  | "draining"
  | "internal"
  | "storage"
  | "stale_claim"
  | "revoked"
  | "stale_width"
  | "feature_not_enabled"
  | "stream_has_commits"
  | "below_baseline";

/** The error codes, ordered by wire number, starting at 1. */
const CODES: readonly ErrorCode[] = [
  "unauthenticated",
  "forbidden",
  "not_found",
  "invalid_request",
  "shard_unavailable",
  "not_leader",
  "quorum_timeout",
  "leadership_lost",
  "unacknowledged",
  "overloaded",
  "limit_exceeded",
  "draining",
  "internal",
  "storage",
  "stale_claim",
  "revoked",
  "stale_width",
  "feature_not_enabled",
  "stream_has_commits",
  "below_baseline",
];

/** The retry classes, ordered by wire byte, starting at 1. */
const CLASSES: readonly RetryClass[] = [
  "retry",
  "retry_after",
  "redirect",
  "outcome_unknown",
  "fatal",
];

const NUMBERS: ReadonlyMap<string, number> = new Map(CODES.map((code, index) => [code, index + 1]));

/** The default retry class of each error code. */
export const DEFAULT_RETRY: Readonly<Record<ErrorCode, RetryClass>> = {
  unauthenticated: "fatal",
  forbidden: "fatal",
  not_found: "retry_after",
  invalid_request: "fatal",
  shard_unavailable: "retry",
  not_leader: "redirect",
  quorum_timeout: "outcome_unknown",
  leadership_lost: "outcome_unknown",
  unacknowledged: "outcome_unknown",
  overloaded: "retry_after",
  limit_exceeded: "fatal",
  draining: "retry",
  internal: "outcome_unknown",
  storage: "outcome_unknown",
  stale_claim: "retry",
  revoked: "fatal",
  stale_width: "retry",
  feature_not_enabled: "fatal",
  stream_has_commits: "fatal",
  below_baseline: "fatal",
};

/** The wire number of an error code, including `code_<n>`; `undefined` if it has none. */
export function codeNumber(code: string): number | undefined {
  const known = NUMBERS.get(code);
  if (known !== undefined) return known;
  const unknown = /^code_(\d{1,5})$/.exec(code);
  const number = unknown === null ? 0 : Number(unknown[1]);
  return number > CODES.length && number <= 0xffff ? number : undefined;
}

/** The error code for a wire number; `code_<n>` if this version does not know it. */
export function codeName(number: number): string {
  return CODES[number - 1] ?? `code_${number}`;
}

/** The byte of a retry class. */
export function retryByte(retry: RetryClass): number {
  return CLASSES.indexOf(retry) + 1;
}

/** Decodes a retry class byte; unknown values are `fatal`. */
export function retryFromByte(byte: number): RetryClass {
  return CLASSES[byte - 1] ?? "fatal";
}

/** Parses a retry class name; unknown names are `fatal`. */
export function retryFromText(word: string | undefined): RetryClass {
  return CLASSES.find((known) => known === word) ?? "fatal";
}
