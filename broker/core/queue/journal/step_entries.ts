// The step entries that the broker itself writes or interprets (spec/jobs.md §8): values, restarts,
// and the list that replaces all entries of a job. An entry is a line of JSON and then bytes. Pure.

import { FieldReader, FieldWriter } from "./fields.ts";

const NEWLINE = 10;
const encoder = new TextEncoder();
const decoder = new TextDecoder();
/** The start of a job's first entry, if the job has restarted or its entries are being replaced. */
const STARTS = {
  restarted: encoder.encode('{"kind":"restarted",'),
  replacing: encoder.encode('{"kind":"replacing"}\n'),
};

/** The kinds of entry that only the broker writes, and only as a job's first. */
export type LeadingKind = keyof typeof STARTS;

/** The members of an entry's first line that the broker reads. */
export interface EntryHead {
  readonly kind?: unknown;
  /** The name of the call or value. */
  readonly name?: unknown;
  readonly at?: unknown;
  readonly until?: unknown;
  readonly timedOut?: unknown;
  /** The name of the step whose function made the call. */
  readonly within?: unknown;
}

/** How a job has last restarted: its new data, the Unix time of that, and when it is due. */
export interface Restart {
  readonly data: Uint8Array;
  readonly atMs: number;
  readonly untilMs: number;
}

export function leadingKindOf(entry: Uint8Array): LeadingKind | undefined {
  const starts = (start: Uint8Array): boolean => start.every((byte, at) => entry[at] === byte);
  if (starts(STARTS.restarted)) return "restarted";
  return starts(STARTS.replacing) ? "replacing" : undefined;
}

/** Decodes an entry's first line; a malformed one has no members. */
export function headOf(entry: Uint8Array): EntryHead {
  try {
    const head = JSON.parse(decoder.decode(entry.subarray(0, Math.max(entry.indexOf(NEWLINE), 0))));
    return { ...head, name: head.of ?? head.name };
  } catch {
    return {};
  }
}

/** The bytes after an entry's first line. */
export function dataOf(entry: Uint8Array): Uint8Array {
  return entry.subarray(entry.indexOf(NEWLINE) + 1);
}

export function entryOf(head: object, data: Uint8Array | null = null): Uint8Array {
  const line = encoder.encode(`${JSON.stringify(head)}\n`);
  const out = new FieldWriter(line.length + (data?.length ?? 0)).bytes(line);
  return (data === null ? out : out.bytes(data)).written;
}

/** The entry of a value, or for `null` of a timeout. A sender cannot forge its first line. */
export function receivedEntry(name: string, value: Uint8Array | null, at: number): Uint8Array {
  const timedOut = value === null && { timedOut: true };
  return entryOf({ kind: "received", name: "", of: name, ...timedOut, at }, value);
}

export function restartedEntry({ data, atMs, untilMs }: Restart): Uint8Array {
  return entryOf({ kind: "restarted", name: "", at: atMs, until: untilMs }, data);
}

/** Decodes a job's first entry; `null` if the job has not restarted. */
export function restartIn(entry: Uint8Array | undefined): Restart | null {
  if (entry === undefined || leadingKindOf(entry) !== "restarted") return null;
  const { at, until } = headOf(entry);
  return { data: dataOf(entry), atMs: Number(at), untilMs: Number(until) };
}

/** One entry that stands for all of `entries`. */
export function replacingEntry(entries: readonly Uint8Array[]): Uint8Array {
  return entryOf({ kind: "replacing" }, joinParts(entries));
}

/** The entries that a job's first entry stands for; `null` if it is an ordinary one. */
export function replacementIn(entry: Uint8Array | undefined): Uint8Array[] | null {
  if (entry === undefined || leadingKindOf(entry) !== "replacing") return null;
  return splitParts(entry.subarray(STARTS.replacing.length));
}

/** Concatenates `parts`, each after its length. */
export function joinParts(parts: readonly Uint8Array[]): Uint8Array {
  const out = new FieldWriter(parts.reduce((sum, { length }) => sum + 4 + length, 0));
  for (const part of parts) out.uint(4, part.length).bytes(part);
  return out.written;
}

/** The inverse of `joinParts`, as views. */
export function splitParts(bytes: Uint8Array): Uint8Array[] {
  const fields = new FieldReader(bytes);
  const parts = [] as Uint8Array[];
  for (let at = 0; at + 4 <= bytes.length; at += 4 + parts.at(-1)!.length) {
    parts.push(fields.bytes(fields.uint(4)));
  }
  return parts;
}
