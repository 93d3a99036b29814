// Keys and values of a shard's group journal (spec/storage.md §13.3). Pure. Rule: unknown keys and
// values are refused, never ignored.

import { getU64, setU64 } from "@felix/storage";
import { transientBytes } from "../../slab.ts";
import type { OffsetSet } from "./offset_set.ts";

/** Separates the parts of a key. Typed keys start with it, which no group name does. */
export const SEPARATOR = "\u001f";
/** Its value is one byte; a journal without it has the legacy format. */
export const VERSION_KEY = `${SEPARATOR}version`;
/** Values of `VERSION_KEY`. */
export const Version = { legacy: 0, converting: 1, unified: 2, jobs: 3, records: 4 } as const;
/** Number of offsets that one bitmap of finished records (`Page`) covers. */
export const PAGE_OFFSETS = 1024;

/** Version numbers that a group's entries must match to be valid, so one write can void many. */
export interface Epochs {
  /** Dead letters of earlier epochs belong to a deleted group of the same name. */
  readonly created: number;
  /** Changes with each seek. Finished-offset bitmaps and retries of other epochs are void. */
  readonly epoch: number;
}

/** The main journal entry of a group: its cursor and epochs. */
export interface Position extends Epochs {
  /** Every record below this offset is finished; `null` if the cursor never moved. */
  readonly cursor: number | null;
}

/** A bitmap of finished offsets above the cursor, for one range of `PAGE_OFFSETS` offsets. */
export interface Page {
  readonly epoch: number;
  /** All offsets from this one up to the bitmap's first offset are finished too. */
  readonly from: number;
  readonly bitmap: Uint8Array;
}

/** A record that was nacked, or whose claim lapsed; or a durable claim. */
export interface Retry {
  readonly epoch: number;
  readonly attempts: number;
  /** Milliseconds since the Unix epoch; 0: due immediately. */
  readonly dueMs: number;
  /** The job's own delivery limit. Needs version 3. */
  readonly limit?: number;
  /** Set if the record is claimed; a new leader honours the claim this long. Needs version 3. */
  readonly claimMs?: number;
  /** Needs version 4. */
  readonly detail?: RetryDetail;
}

/** What a retry holds from version 4 on. */
export interface RetryDetail {
  /** Token of the current or lost claim; 0 if the consumer is not a worker. */
  readonly token: number;
  /** Unix time of the claim's delivery. */
  readonly sinceMs: number;
  /** The length of the back-off. */
  readonly delayMs: number;
  /** The claim's handler is known to have started. */
  readonly started: boolean;
  /** The job's worker was lost, and no handler has reported on it since. */
  readonly wasLost: boolean;
  /** The delay is not a back-off: the job waits for its children or sleeps. */
  readonly isParked: boolean;
  /** No other job of its key is delivered during the delay. */
  readonly blocksKey: boolean;
}

/** First deliveries of one poll to a worker, none known to have started. Needs version 4. */
export interface ClaimBatch {
  readonly epoch: number;
  readonly token: number;
  readonly claimMs: number;
  /** Unix time of the delivery. */
  readonly sinceMs: number;
  /** The per-job delivery limit that these jobs share; 0 if they have none. */
  readonly limit: number;
  /** Their offsets, ascending; at least one. */
  readonly runs: readonly (readonly [from: number, to: number])[];
}

/** Why a record became a dead letter. */
export interface DeadLetterCause {
  /** Number of deliveries before it was dead-lettered; 0 if unknown. */
  readonly attempts: number;
  /** The error text; empty if unknown. */
  readonly reason: string;
}

/** A dead letter; `redriven`: put back by an operator and not finished yet. */
export interface Letter extends DeadLetterCause {
  readonly epoch: number;
  readonly state: "dead" | "redriven";
  /** Whether this entry also marks its record as finished, until the group's next seek. */
  readonly finishes: boolean;
  /** Unix time at which it was written. Needs version 4. */
  readonly sinceMs?: number;
}

/** The kinds of entry that a group has many of. */
export type EntryType = "page" | "retry" | "letter" | "claims";

/** The legacy format has no epochs. */
export const LEGACY_EPOCHS: Epochs = { created: 0, epoch: 0 };

const REDRIVEN = 1;
const FINISHES = 2;
const HAS_TIME = 4;
const STARTED = 1;
const WAS_LOST = 2;
const PARKED = 4;
const BLOCKS_KEY = 8;
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Whether a group may have this name: keys must stay readable. */
export function isGroupName(name: string): boolean {
  return name !== "" && !name.includes(SEPARATOR);
}

/** The journal key of a group's entry; `index` is a bitmap page number or an offset. */
export function entryKey(type: EntryType, group: string, index: number): string {
  return ["", type, group, index].join(SEPARATOR);
}

/** The number of the `PAGE_OFFSETS`-sized range (page) that contains `offset`. */
export function pageOf(offset: number): number {
  return Math.floor(offset / PAGE_OFFSETS);
}

/** Encodes a position. A cursor without epochs uses the eight-byte form that all releases read. */
export function encodePosition({ cursor, created, epoch }: Position): Uint8Array {
  return pack(epoch === 0 && cursor !== null ? [cursor] : [epoch, created, (cursor ?? -1) + 1]);
}

/** Decodes a position; `null` if it is malformed. */
export function decodePosition(value: Uint8Array): Position | null {
  if (value.length === 8) return { ...LEGACY_EPOCHS, cursor: field(value, 0) };
  if (value.length !== 24) return null;
  const cursor = field(value, 2) - 1;
  return { epoch: field(value, 0), created: field(value, 1), cursor: cursor < 0 ? null : cursor };
}

/** Encodes the members of `finished` within offset range `index` as a bitmap entry. */
export function encodePage(epoch: number, index: number, finished: OffsetSet): Uint8Array {
  const first = index * PAGE_OFFSETS;
  const runs = finished.runs(first, first + PAGE_OFFSETS);
  const bitmap = new Uint8Array(PAGE_OFFSETS / 8);
  for (const [from, to] of runs) {
    const end = Math.min(to - first, PAGE_OFFSETS);
    for (let bit = Math.max(from - first, 0); bit < end; bit++) bitmap[bit >> 3]! |= 1 << (bit & 7);
  }
  return pack([epoch, Math.min(runs[0]?.[0] ?? first, first)], bitmap);
}

/** Decodes a bitmap of finished offsets; `null` if it is malformed. */
export function decodePage(value: Uint8Array): Page | null {
  if (value.length !== 16 + PAGE_OFFSETS / 8) return null;
  return { epoch: field(value, 0), from: field(value, 1), bitmap: value.slice(16) };
}

/** Adds the finished offsets of bitmap page `index` to `finished`. */
export function addPage(finished: OffsetSet, index: number, { from, bitmap }: Page): void {
  for (let bit = 0; bit <= PAGE_OFFSETS; bit++) {
    while ((bit & 7) === 0 && bitmap[bit >> 3] === 0xff) bit += 8;
    if (bit < PAGE_OFFSETS && bitmap[bit >> 3]! & 1 << (bit & 7)) continue;
    const gap = index * PAGE_OFFSETS + bit;
    if (from < gap) finished.add(from, gap);
    from = gap + 1;
  }
}

export function encodeRetry(retry: Retry): Uint8Array {
  const { epoch, attempts, dueMs, limit = 0, claimMs = 0, detail } = retry;
  if (detail === undefined) {
    return pack([epoch, attempts, dueMs, ...limit + claimMs === 0 ? [] : [limit, claimMs]]);
  }
  const { token, sinceMs, delayMs, started, wasLost, isParked, blocksKey } = detail;
  const flags = (started ? STARTED : 0) | (wasLost ? WAS_LOST : 0) | (isParked ? PARKED : 0) |
    (blocksKey ? BLOCKS_KEY : 0);
  return pack([epoch, attempts, dueMs, limit, claimMs, token, sinceMs, delayMs, flags]);
}

/** Decodes a retry; `null` if it is malformed. */
export function decodeRetry(value: Uint8Array): Retry | null {
  if (![24, 40, 72].includes(value.length)) return null;
  const [epoch, attempts, dueMs] = [field(value, 0), field(value, 1), field(value, 2)];
  if (value.length === 24) return { epoch, attempts, dueMs };
  const [limit, claimMs] = [field(value, 3), field(value, 4)];
  if (value.length === 40) return { epoch, attempts, dueMs, limit, claimMs };
  const flags = field(value, 8);
  if (flags > (STARTED | WAS_LOST | PARKED | BLOCKS_KEY)) return null;
  const [token, sinceMs, delayMs] = [field(value, 5), field(value, 6), field(value, 7)];
  const [started, wasLost] = [(flags & STARTED) !== 0, (flags & WAS_LOST) !== 0];
  const [isParked, blocksKey] = [(flags & PARKED) !== 0, (flags & BLOCKS_KEY) !== 0];
  const detail = isParked
    ? parkedDetail(delayMs)
    : { token, sinceMs, delayMs, started, wasLost, isParked, blocksKey };
  // No spread, which would double the memory of each parked job's retry.
  return { epoch, attempts, dueMs, limit, claimMs, detail };
}

const PARKED_DETAILS: RetryDetail[] = [];

/**
 * A retry detail that sleeping or waiting (parked) jobs share to save memory. Its delay is only an
 * upper bound, so it is rounded up to a power of two.
 */
function parkedDetail(exactMs: number): RetryDetail {
  const exponent = Math.ceil(Math.log2(Math.max(exactMs, 1)));
  const flags = { started: true, wasLost: false, isParked: true, blocksKey: false };
  return PARKED_DETAILS[exponent] ??= { token: 0, sinceMs: 0, delayMs: 2 ** exponent, ...flags };
}

export function encodeClaims(batch: ClaimBatch): Uint8Array {
  const { epoch, token, claimMs, sinceMs, limit, runs } = batch;
  return pack([epoch, token, claimMs, sinceMs, limit, ...runs.flat()]);
}

/** Decodes a batch of claims; `null` if it is malformed. */
export function decodeClaims(value: Uint8Array): ClaimBatch | null {
  const length = (value.length - 40) / 16;
  if (!Number.isInteger(length) || length < 1) return null;
  return {
    epoch: field(value, 0),
    token: field(value, 1),
    claimMs: field(value, 2),
    sinceMs: field(value, 3),
    limit: field(value, 4),
    runs: Array.from({ length }, (_, at) => [field(value, 5 + 2 * at), field(value, 6 + 2 * at)]),
  };
}

export function encodeLetter(letter: Letter): Uint8Array {
  const { epoch, attempts, state, finishes, reason, sinceMs } = letter;
  const flags = (state === "redriven" ? REDRIVEN : 0) | (finishes ? FINISHES : 0);
  const rest = sinceMs === undefined ? [flags] : [flags | HAS_TIME, sinceMs];
  return pack([epoch, attempts, ...rest], encoder.encode(reason));
}

/** Decodes a dead letter; `null` if it is malformed. */
export function decodeLetter(value: Uint8Array): Letter | null {
  if (value.length < 24) return null;
  const flags = field(value, 2);
  const reasonAt = flags & HAS_TIME ? 32 : 24;
  if (flags > (REDRIVEN | FINISHES | HAS_TIME) || value.length < reasonAt) return null;
  return {
    epoch: field(value, 0),
    attempts: field(value, 1),
    state: flags & REDRIVEN ? "redriven" : "dead",
    finishes: (flags & FINISHES) !== 0,
    reason: decoder.decode(value.subarray(reasonAt)),
    ...flags & HAS_TIME ? { sinceMs: field(value, 3) } : {},
  };
}

function pack(fields: readonly number[], rest?: Uint8Array): Uint8Array {
  const value = transientBytes(8 * fields.length + (rest?.length ?? 0));
  const view = new DataView(value.buffer, value.byteOffset);
  fields.forEach((each, at) => setU64(view, 8 * at, each));
  if (rest !== undefined) value.set(rest, 8 * fields.length);
  return value;
}

function field({ buffer, byteOffset }: Uint8Array, at: number): number {
  return getU64(new DataView(buffer, byteOffset), 8 * at);
}
