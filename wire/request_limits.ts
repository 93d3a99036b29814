// The limit of every text, list and byte string in a request (spec/wire.md §1.7). Rule: a member
// has the default of its kind unless it is named here, so a new member is never without a limit.
// The parts of a record or value are limited together, where they are stored.

import { MAX_HEADERS, MAX_RECORD_BYTES } from "./binary/record_block.ts";
import { MAX_REQUEST_VALUES } from "./json/json_decode.ts";
import { JOB_LIMITS } from "./messages/job_limits.ts";
import type { Message } from "./messages/messages.ts";
import { MAX_LOST_POLLS } from "./messages/worker_times.ts";
import { MAX_RECORDS_WITH_IDS } from "./publish_checks.ts";
import type { JsonMember, JsonShape } from "./schemas/json_schema.ts";
import { SCHEMAS } from "./schemas/schemas.ts";

/** Maximum UTF-16 length of a text, and bytes of a routing key. */
export const MAX_TEXT_LENGTH = 65_535;
/** Maximum elements of a list. */
export const MAX_LIST_LENGTH: number = MAX_HEADERS;
/** Maximum records of one publish. */
export const MAX_BATCH_RECORDS: number = MAX_REQUEST_VALUES;

/** Members whose limit differs from the default of their kind. */
export interface MemberLimit {
  readonly kind: "text" | "list";
  /** Their names. The elements of a list have the name of their list. */
  readonly members: readonly string[];
  readonly max: number;
  /** What they are, for the manual. */
  readonly what: string;
}

export const MEMBER_LIMITS: readonly MemberLimit[] = [
  {
    kind: "text",
    members: ["key", "prefix", "after", "keep", "first"],
    max: MAX_RECORD_BYTES,
    what: "A key of a cache or of a stream's state; a write also obeys `FELIX_MAX_KEY_BYTES`",
  },
  {
    kind: "text",
    members: ["reason", "detail", "result_error"],
    max: MAX_RECORD_BYTES,
    what: "The error of a failed attempt, of which the start is stored",
  },
  {
    kind: "list",
    members: ["payloads", "blocks"],
    max: MAX_BATCH_RECORDS,
    what: "Records of a batch",
  },
  {
    kind: "list",
    members: ["changes"],
    max: 50_000,
    what: "Changes of a commit",
  },
  {
    kind: "list",
    members: ["ids"],
    max: MAX_RECORDS_WITH_IDS,
    what: "Records of a batch with ids",
  },
  {
    kind: "list",
    members: ["steps", "names"],
    max: JOB_LIMITS.stepEntries,
    what: "Steps that are saved or run again at once",
  },
  {
    kind: "list",
    members: ["keep", "first"],
    max: 4096,
    what: "Keys that a clear treats apart",
  },
  {
    kind: "list",
    members: ["held", "epochs"],
    max: 50_000,
    what: "Logs and generations of a shard in a backup",
  },
  { kind: "list", members: ["lost_polls"], max: MAX_LOST_POLLS, what: "Lost polls of a worker" },
];

const RECORD_PARTS = ["payload", "payloads", "block", "blocks", "value", "event"];

/** The limit of a member; `null` if it has no length, or is part of a record or value. */
export function limitOf(name: string, { kind }: JsonShape): number | null {
  if (kind === "bytes") {
    if (RECORD_PARTS.includes(name)) return null;
    return name === "key" || name === "entity_key" ? MAX_TEXT_LENGTH : MAX_RECORD_BYTES;
  }
  if (kind !== "text" && kind !== "list") return null;
  const named = MEMBER_LIMITS.find((each) => each.kind === kind && each.members.includes(name));
  return named?.max ?? (kind === "text" ? MAX_TEXT_LENGTH : MAX_LIST_LENGTH);
}

/** Says which limit a value exceeds; `null` if it exceeds none. */
type Check = (value: never) => string | null;

const UNITS: Readonly<Record<string, string>> = {
  text: "characters",
  bytes: "bytes",
  list: "elements",
};

/** The check of a member's value; `null` if it has nothing to check. */
function checkOf(name: string, shape: JsonShape): Check | null {
  if ("members" in shape) return checkOfMembers(shape.members);
  if (shape.kind === "tagged") return checkOfMembers(Object.values(shape.variants).flat());
  const max = limitOf(name, shape);
  if (max === null) return null;
  const excess = `${name} has more than ${max} ${UNITS[shape.kind]}`;
  const inner = shape.kind === "list" ? checkOf(name, shape.of) : null;
  if (inner === null) return ({ length }: ArrayLike<unknown>) => length > max ? excess : null;
  return (elements: readonly never[]) => {
    if (elements.length > max) return excess;
    for (const element of elements) {
      const problem = inner(element);
      if (problem !== null) return problem;
    }
    return null;
  };
}

function checkOfMembers(members: readonly JsonMember[]): Check | null {
  const checks = members.flatMap(({ name, shape }) => {
    const check = checkOf(name, shape);
    return check === null ? [] : [{ name, check }];
  });
  if (checks.length === 0) return null;
  return (fields: Readonly<Record<string, never>>) => {
    for (const { name, check } of checks) {
      const value = fields[name];
      const problem = value === undefined || value === null ? null : check(value);
      if (problem !== null) return problem;
    }
    return null;
  };
}

const CHECKS = new Map<string, Check | null>();

/** The first limit that a decoded request exceeds; `null` if it exceeds none. */
export function excessOf(request: Message): string | null {
  let check = CHECKS.get(request.type);
  if (check === undefined) {
    check = checkOfMembers(SCHEMAS.get(request.type)!.members);
    CHECKS.set(request.type, check);
  }
  return check === null ? null : check(request as never);
}
