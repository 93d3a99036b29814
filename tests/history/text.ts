// The text format of histories: one JSON object per line, with a fixed member order so that
// histories can be diffed. Parsing rejects an incomplete entry with its line number.

import type { Entry } from "./entry.ts";

export class HistoryFormatError extends Error {
  override readonly name = "HistoryFormatError";

  constructor(line: number, why: string) {
    super(`line ${line} is no entry of a history: ${why}`);
  }
}

type Check = (value: unknown) => boolean;
type Members = Readonly<Record<string, Check>>;

const text: Check = (value) => typeof value === "string";
const number: Check = (value) => typeof value === "number";
const flag: Check = (value) => typeof value === "boolean";
const oneOf = (...names: string[]): Check => (value) => names.includes(value as string);
const optional = (check: Check): Check => (value) => value === undefined || check(value);
const orNull = (check: Check): Check => (value) => value === null || check(value);
const listOf = (check: Check): Check => (value) => Array.isArray(value) && value.every(check);

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

/** The name of the first property of `value` that is missing or fails its check. */
function wrongMember(value: Readonly<Record<string, unknown>>, members: Members): string | null {
  for (const name in members) if (!members[name]!(value[name])) return name;
  return null;
}

const withMembers = (members: Members): Check => (value) =>
  isObject(value) && wrongMember(value, members) === null;

const CALL: Members = {
  client: text,
  object: text,
  invokedMs: number,
  completedMs: number,
  outcome: oneOf("ok", "fail", "unknown"),
};
const OF_GROUP: Members = { ...CALL, shard: number, group: text, broker: optional(text) };
const RECORD: Members = { offset: number, value: text, skippedBefore: optional(number) };
const SEEN: Members = { ...CALL, shard: number, records: listOf(withMembers(RECORD)) };
const CLAIM: Members = { offset: number, attempt: optional(number), value: optional(text) };
const OF_SHARD: Members = { object: text, shard: number };

const KINDS: Readonly<Record<Entry["kind"], Members>> = {
  append: {
    ...CALL,
    value: text,
    shard: optional(number),
    offset: optional(number),
    sequence: optional(number),
    stateKey: optional(text),
  },
  read: SEEN,
  handed: { ...SEEN, from: optional(number), lagged: optional(flag) },
  state: { ...CALL, shard: number, key: text, value: orNull(text), version: orNull(number) },
  put: { ...CALL, key: text, value: text },
  get: { ...CALL, key: text, value: orNull(text) },
  add: { ...CALL, key: text, sum: optional(number) },
  count: { ...CALL, key: text, sum: orNull(number) },
  poll: { ...OF_GROUP, claims: listOf(withMembers(CLAIM)) },
  settle: { ...OF_GROUP, how: oneOf("ack", "nack", "extend"), offset: number },
  reposition: OF_GROUP,
  describe: { ...OF_GROUP, cursor: number },
  "dead letters": { ...OF_GROUP, offsets: listOf(number) },
  log: { ...OF_SHARD, base: number, end: number },
  record: { ...OF_SHARD, ...RECORD },
  leadership: {
    ...OF_SHARD,
    broker: text,
    generation: number,
    assignedMs: number,
    openedMs: number,
  },
  group: {
    ...OF_SHARD,
    group: text,
    start: number,
    visibilityMs: number,
    maxAttempts: orNull(number),
    drained: flag,
  },
  "leader only": { object: text },
};

/** Formats an entry as one line, without the newline. */
export function lineOf(entry: Entry): string {
  const ordered: Record<string, unknown> = { kind: entry.kind };
  for (const name in KINDS[entry.kind]) ordered[name] = entry[name as keyof Entry];
  return JSON.stringify(ordered);
}

/** The entries of a text; throws {@link HistoryFormatError}. */
export function parseHistory(lines: string): Entry[] {
  const entries: Entry[] = [];
  let number = 0;
  for (let start = 0; start < lines.length;) {
    const found = lines.indexOf("\n", start);
    const end = found < 0 ? lines.length : found;
    number++;
    if (end > start) entries.push(parseLine(lines.slice(start, end), number));
    start = end + 1;
  }
  return entries;
}

function parseLine(line: string, number: number): Entry {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    throw new HistoryFormatError(number, "not JSON");
  }
  const kind = isObject(value) ? value.kind : undefined;
  if (!isObject(value) || typeof kind !== "string" || !Object.hasOwn(KINDS, kind)) {
    throw new HistoryFormatError(number, "no known kind");
  }
  const wrong = wrongMember(value, KINDS[kind as Entry["kind"]]);
  if (wrong !== null) throw new HistoryFormatError(number, `${kind} with a wrong ${wrong}`);
  return value as unknown as Entry;
}
