// Lists a stream's consumer groups. This is the implementation's only `extension` message (reserved
// by spec/wire.md §4.2); a broker that does not know it responds `unsupported`.

import { WireError } from "../wire_error.ts";

/**
 * Name of the extension that lists groups; the response is an `extension` with the same name and
 * `request_id`.
 */
export const GROUP_LIST: string = "groups";

/** Asks for the groups of a stream, in the order of their names. */
export interface GroupListRequest {
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** List only the groups whose names sort after this one. */
  readonly after?: string;
  /** Asks the broker to list the shards that it serves (`shards`) in the response. */
  readonly with_shards?: boolean;
}

/** One group on one shard. */
export interface GroupListEntry {
  /** Name of the consumer group. */
  readonly group: string;
  /** Shard index. */
  readonly shard: number;
  /**
   * The group has finished all records below this offset; `null` if it has finished none and has
   * never been repositioned.
   */
  readonly committed: number | null;
  /** Offset after the shard's last record. */
  readonly tail: number;
  /** Number of records that are claimed, delayed or being dead-lettered. */
  readonly in_flight: number;
  /** Records awaiting redelivery. */
  readonly owed: number;
  /** Number of dead letters. */
  readonly dead_letters: number;
  /** Age in milliseconds of the oldest active claim; 0 if there is none. */
  readonly oldest_claim_ms: number;
  /** Highest delivery count among the unfinished records. */
  readonly highest_attempts: number;
  /** Polls waiting for records. */
  readonly waiting?: number;
  /** Number of finished records above the offset `committed`; absent: none, or not known. */
  readonly finished?: number;
  /** Records that hold back an ordered group; absent: none, or not known. */
  readonly blocked?: number;
}

/** A page of groups, each with all its shards. */
export interface GroupListAnswer {
  /** Sorted by name, then by shard. */
  readonly groups: readonly GroupListEntry[];
  /**
   * The shards that this broker serves, if requested. `groups` has no entry for a shard that the
   * group has not read.
   */
  readonly shards?: readonly { readonly shard: number; readonly tail: number }[];
  /** If there are more groups, the `after` value for the next request. */
  readonly next?: string;
}

/** Reads the body of a request. @throws {WireError} `malformed` */
export function readGroupListRequest(body: unknown): GroupListRequest {
  const { tenant_id, namespace, stream, after } = members(body);
  const isText = [tenant_id, namespace, stream, after ?? ""].every((each) =>
    typeof each === "string"
  );
  if (!isText) throw malformed();
  return body as GroupListRequest;
}

const NUMBERS = [
  "shard",
  "tail",
  "in_flight",
  "owed",
  "dead_letters",
  "oldest_claim_ms",
  "highest_attempts",
] as const;

/** Reads the body of an answer. @throws {WireError} `malformed` */
export function readGroupListAnswer(body: unknown): GroupListAnswer {
  const { groups, shards, next } = members(body);
  if (!Array.isArray(groups) || typeof (next ?? "") !== "string") throw malformed();
  const served = shards ?? [];
  const isShard = (each: unknown) =>
    ["shard", "tail"].every((name) => isCount(members(each)[name]));
  if (!Array.isArray(served) || !served.every(isShard)) throw malformed();
  for (const each of groups) {
    const entry = members(each);
    const isEntry = typeof entry["group"] === "string" && isCount(entry["committed"] ?? 0) &&
      NUMBERS.every((name) => isCount(entry[name])) && isCount(entry["waiting"] ?? 0) &&
      isCount(entry["finished"] ?? 0) && isCount(entry["blocked"] ?? 0);
    if (!isEntry) throw malformed();
  }
  return body as GroupListAnswer;
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function members(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) throw malformed();
  return value as Record<string, unknown>;
}

function malformed(): WireError {
  return new WireError("malformed", `invalid ${GROUP_LIST} extension body`);
}
