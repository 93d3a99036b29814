// Keys and values of a shard's group journal (spec/storage.md §13.3). Pure. Rule: what this version
// does not know is refused, never ignored.

import { getU64, setU64 } from "@felix/storage";
import { transientBytes } from "../slab.ts";
import type { OffsetSet } from "./offset_set.ts";

/** Separates the parts of a key. Typed keys start with it, which no group name does. */
export const SEPARATOR = "\u001f";
/** Its value is one byte; a journal without it has the legacy format. */
export const VERSION_KEY = `${SEPARATOR}version`;
/** Values of `VERSION_KEY`. */
export const Version = { legacy: 0, converting: 1, unified: 2, jobs: 3 } as const;
/** Offsets per page. */
export const PAGE_OFFSETS = 1024;

/** Determines which entries of a group are valid, so that one record can void many. */
export interface Epochs {
  /** Dead letters of earlier epochs belong to a deleted group of the same name. */
  readonly created: number;
  /** Pages and retries of other epochs predate a seek. */
  readonly epoch: number;
}

/** The root entry of a group. */
export interface Position extends Epochs {
  /** Everything below is finished; `null`: the cursor never moved. */
  readonly cursor: number | null;
}

/** Finished offsets above the cursor. */
export interface Page {
  readonly epoch: number;
  /** Everything from here to the page's first offset is finished too. */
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
  /** The delivery stands, and a new leader honours it for this long. Needs version 3. */
  readonly claimMs?: number;
}

/** Why a record became a dead letter. */
export interface DeadLetterCause {
  /** Deliveries until then; 0 = not known. */
  readonly attempts: number;
  /** Empty = not known. */
  readonly reason: string;
}

/** A dead letter; `redriven`: put back by an operator and not finished yet. */
export interface Letter extends DeadLetterCause {
  readonly epoch: number;
  readonly state: "dead" | "redriven";
  /** Whether this entry also finishes its record, within its epoch. */
  readonly finishes: boolean;
}

/** The kinds of entry that a group has many of. */
export type EntryType = "page" | "retry" | "letter";

/** The legacy format has no epochs. */
export const LEGACY_EPOCHS: Epochs = { created: 0, epoch: 0 };

const REDRIVEN = 1;
const FINISHES = 2;
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Whether a group may have this name: keys must stay readable. */
export function isGroupName(name: string): boolean {
  return name !== "" && !name.includes(SEPARATOR);
}

/** `index` is a page number or an offset. The key of a position is the group's name. */
export function entryKey(type: EntryType, group: string, index: number): string {
  return ["", type, group, index].join(SEPARATOR);
}

/** The number of the page that holds `offset`. */
export function pageOf(offset: number): number {
  return Math.floor(offset / PAGE_OFFSETS);
}

/** A cursor without epochs keeps the eight bytes that every release reads. */
export function encodePosition({ cursor, created, epoch }: Position): Uint8Array {
  return pack(epoch === 0 && cursor !== null ? [cursor] : [epoch, created, (cursor ?? -1) + 1]);
}

/** `null`: malformed. */
export function decodePosition(value: Uint8Array): Position | null {
  if (value.length === 8) return { ...LEGACY_EPOCHS, cursor: field(value, 0) };
  if (value.length !== 24) return null;
  const cursor = field(value, 2) - 1;
  return { epoch: field(value, 0), created: field(value, 1), cursor: cursor < 0 ? null : cursor };
}

/** Page `index` of `finished`. */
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

/** `null`: malformed. */
export function decodePage(value: Uint8Array): Page | null {
  if (value.length !== 16 + PAGE_OFFSETS / 8) return null;
  return { epoch: field(value, 0), from: field(value, 1), bitmap: value.slice(16) };
}

/** Adds the offsets of page `index` to `finished`. */
export function addPage(finished: OffsetSet, index: number, { from, bitmap }: Page): void {
  for (let bit = 0; bit <= PAGE_OFFSETS; bit++) {
    if (bit < PAGE_OFFSETS && bitmap[bit >> 3]! & 1 << (bit & 7)) continue;
    const gap = index * PAGE_OFFSETS + bit;
    if (from < gap) finished.add(from, gap);
    from = gap + 1;
  }
}

/** The value of a `retry` key. */
export function encodeRetry({ epoch, attempts, dueMs, limit = 0, claimMs = 0 }: Retry): Uint8Array {
  return pack([epoch, attempts, dueMs, ...limit + claimMs === 0 ? [] : [limit, claimMs]]);
}

/** `null`: malformed. */
export function decodeRetry(value: Uint8Array): Retry | null {
  if (value.length !== 24 && value.length !== 40) return null;
  const retry = { epoch: field(value, 0), attempts: field(value, 1), dueMs: field(value, 2) };
  if (value.length === 24) return retry;
  return { ...retry, limit: field(value, 3), claimMs: field(value, 4) };
}

/** The value of a `letter` key. */
export function encodeLetter({ epoch, attempts, state, finishes, reason }: Letter): Uint8Array {
  const flags = (state === "redriven" ? REDRIVEN : 0) | (finishes ? FINISHES : 0);
  return pack([epoch, attempts, flags], encoder.encode(reason));
}

/** `null`: malformed. */
export function decodeLetter(value: Uint8Array): Letter | null {
  if (value.length < 24) return null;
  const flags = field(value, 2);
  if (flags > (REDRIVEN | FINISHES)) return null;
  return {
    epoch: field(value, 0),
    attempts: field(value, 1),
    state: flags & REDRIVEN ? "redriven" : "dead",
    finishes: (flags & FINISHES) !== 0,
    reason: decoder.decode(value.subarray(24)),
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
