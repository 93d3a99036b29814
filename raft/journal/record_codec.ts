// Encodes journal records as segment log payloads: format byte, kind byte, fixed-size fields and at
// most one variable-size field (spec/raft.md §3, spec/storage.md §22.2). Integers are big-endian.
// Unrecognized bytes are rejected, never skipped.

import { getU64, setU64 } from "@felix/storage";
import { decodeConfiguration, encodeConfiguration, isMemberId } from "../core/configuration.ts";
import type { Configuration } from "../core/configuration.ts";
import type { Entry, EntryKind, MemberId, Position } from "../core/entry.ts";
import type { JournalRecord } from "../core/journal_record.ts";
import { RaftError } from "../raft_error.ts";

export interface JournalMeta {
  readonly clusterId: string;
  readonly memberId: MemberId;
  /** Hash of the group's initial membership; `null` while unknown. */
  readonly genesis: string | null;
  /** Generated when the journal is created; never changes. */
  readonly journalId: string;
}

export interface SnapshotReference extends Position {
  readonly configuration: Configuration;
  readonly fileBytes: number;
  /** CRC-32 of the whole file. */
  readonly checksum: number;
}

/**
 * A record in stored form: a snapshot is only a file reference, and the hash of the initial
 * membership is in the meta record.
 */
export type StoredRecord =
  | Exclude<JournalRecord, { readonly kind: "snapshot" | "genesis" }>
  | { readonly kind: "snapshot"; readonly snapshot: SnapshotReference }
  | { readonly kind: "meta"; readonly meta: JournalMeta };

const FORMAT = 1;
/** Size of the format byte and the kind byte. */
const HEAD_BYTES = 2;
/** Size of the length prefix of each payload. */
const PREFIX_BYTES = 4;
const FIRST_BYTES = 1024;
/** `clear` frees a buffer that has grown beyond this size. */
const RETAINED_BYTES = 1024 * 1024;
const NOTHING = new Uint8Array(0);

/** Type byte and fixed-field size of each record kind. */
const LAYOUT: Readonly<Record<StoredRecord["kind"], { kind: number; fixedBytes: number }>> = {
  entry: { kind: 0, fixedBytes: 19 },
  truncate: { kind: 1, fixedBytes: 18 },
  hard_state: { kind: 2, fixedBytes: 20 },
  commit_hint: { kind: 3, fixedBytes: 10 },
  snapshot: { kind: 4, fixedBytes: 34 },
  purge: { kind: 5, fixedBytes: 18 },
  meta: { kind: 6, fixedBytes: HEAD_BYTES },
  vote_withheld: { kind: 7, fixedBytes: 3 },
};
const KINDS = Object.keys(LAYOUT) as StoredRecord["kind"][];
/** Kinds that end with a variable-size field. */
const OPEN_KINDS: readonly StoredRecord["kind"][] = ["entry", "snapshot", "meta"];

/** One append's journal records, length-prefixed and back to back for `SegmentLog.stageBody`. */
export class RecordBatch {
  #bytes = new Uint8Array(FIRST_BYTES);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** The records encoded since `clear`; valid until the next change. */
  get body(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  clear(): void {
    this.#length = this.#count = 0;
    if (this.#bytes.length > RETAINED_BYTES) this.#replace(new Uint8Array(FIRST_BYTES));
  }

  add(record: StoredRecord): void {
    const { kind, fixedBytes } = LAYOUT[record.kind];
    const open = openField(record);
    const at = this.#length + PREFIX_BYTES;
    const end = at + fixedBytes + open.length;
    this.#reserve(end);
    const view = this.#view;
    view.setUint32(this.#length, end - at);
    view.setUint8(at, FORMAT);
    view.setUint8(at + 1, kind);
    encodeFields(view, at + HEAD_BYTES, record, open.length);
    this.#bytes.set(open, at + fixedBytes);
    this.#length = end;
    this.#count++;
  }

  #reserve(end: number): void {
    if (end <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(end, 2 * this.#bytes.length));
    larger.set(this.body);
    this.#replace(larger);
  }

  #replace(bytes: Uint8Array<ArrayBuffer>): void {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}

/** The variable-size field that ends a journal record; empty for kinds that have none. */
function openField(record: StoredRecord): Uint8Array {
  switch (record.kind) {
    case "entry":
      return record.entry.data;
    case "snapshot":
      return encodeConfiguration(record.snapshot.configuration);
    case "meta":
      return encodeMeta(record.meta);
    default:
      return NOTHING;
  }
}

function encodeFields(
  view: DataView,
  at: number,
  record: StoredRecord,
  openBytes: number,
): void {
  switch (record.kind) {
    case "entry":
      setU64(view, at, record.entry.index);
      setU64(view, at + 8, record.entry.term);
      return view.setUint8(at + 16, record.entry.kind);
    case "truncate":
      setU64(view, at, record.from);
      return setU64(view, at + 8, record.term);
    case "hard_state":
      setU64(view, at, record.term);
      view.setUint8(at + 8, record.vote === 0 ? 0 : 1);
      setU64(view, at + 9, record.vote);
      return view.setUint8(at + 17, 0);
    case "commit_hint":
      return setU64(view, at, record.index);
    case "snapshot": {
      const { index, term, fileBytes, checksum } = record.snapshot;
      setU64(view, at, index);
      setU64(view, at + 8, term);
      setU64(view, at + 16, fileBytes);
      view.setUint32(at + 24, checksum);
      return view.setUint32(at + 28, openBytes);
    }
    case "purge":
      setU64(view, at, record.upTo.index);
      return setU64(view, at + 8, record.upTo.term);
    case "meta":
      return;
    case "vote_withheld":
      return view.setUint8(at, record.withheld ? 1 : 0);
  }
}

/** Decodes a payload; throws `corrupt` if it is malformed. Entry data is a view of `payload`. */
export function decodeRecord(payload: Uint8Array): StoredRecord {
  const kind = KINDS[payload[1] ?? KINDS.length];
  if (payload[0] !== FORMAT || kind === undefined) {
    throw new RaftError("corrupt", `a journal record of format ${payload[0]}, kind ${payload[1]}`);
  }
  const { fixedBytes } = LAYOUT[kind];
  const whole = OPEN_KINDS.includes(kind)
    ? payload.length >= fixedBytes
    : payload.length === fixedBytes;
  if (!whole) throw new RaftError("corrupt", `a ${kind} record of ${payload.length} bytes`);
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  const open = payload.subarray(fixedBytes);
  switch (kind) {
    case "entry":
      return { kind, entry: entryIn(view, open) };
    case "truncate":
      return { kind, from: integerAt(view, 2), term: integerAt(view, 10) };
    case "hard_state":
      return { kind, term: integerAt(view, 2), vote: voteIn(view) };
    case "commit_hint":
      return { kind, index: integerAt(view, 2) };
    case "snapshot":
      return { kind, snapshot: snapshotIn(view, open) };
    case "purge":
      return { kind, upTo: positionAt(view) };
    case "meta":
      return { kind, meta: decodeMeta(open) };
    case "vote_withheld":
      return { kind, withheld: flagAt(view, 2) };
  }
}

function integerAt(view: DataView, at: number): number {
  const value = getU64(view, at);
  if (value < 0) throw new RaftError("corrupt", "a journal record with a number above 2^53");
  return value;
}

function flagAt(view: DataView, at: number): boolean {
  const value = view.getUint8(at);
  if (value > 1) {
    throw new RaftError("corrupt", `a journal record has the invalid boolean ${value}`);
  }
  return value === 1;
}

function positionAt(view: DataView): Position {
  return { index: integerAt(view, 2), term: integerAt(view, 10) };
}

function entryIn(view: DataView, data: Uint8Array): Entry {
  const kind = view.getUint8(18);
  if (kind > 2) throw new RaftError("corrupt", `an entry of the unknown kind ${kind}`);
  return { index: integerAt(view, 2), term: integerAt(view, 10), kind: kind as EntryKind, data };
}

function voteIn(view: DataView): MemberId {
  const vote = integerAt(view, 11);
  const voted = flagAt(view, 10);
  if (voted ? isMemberId(vote) : vote === 0) return vote;
  throw new RaftError("corrupt", `a vote for the member ${vote}`);
}

function snapshotIn(view: DataView, configuration: Uint8Array): SnapshotReference {
  if (view.getUint32(30) !== configuration.length) {
    throw new RaftError("corrupt", "a snapshot record whose membership has another length");
  }
  return {
    ...positionAt(view),
    configuration: decodeConfiguration(configuration),
    fileBytes: integerAt(view, 18),
    checksum: view.getUint32(26),
  };
}

function encodeMeta({ clusterId, memberId, genesis, journalId }: JournalMeta): Uint8Array {
  const fields = {
    cluster_id: clusterId,
    node_id: memberId,
    genesis,
    journal_id: journalId,
    format: FORMAT,
  };
  return new TextEncoder().encode(JSON.stringify(fields));
}

function decodeMeta(bytes: Uint8Array): JournalMeta {
  let fields: Record<string, unknown> | null;
  try {
    fields = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch (error) {
    throw new RaftError("corrupt", "a meta record is not JSON", { cause: error });
  }
  const { cluster_id: clusterId, node_id: memberId, genesis, journal_id: journalId, format } =
    fields ?? {};
  const understood = format === FORMAT && typeof clusterId === "string" && isMemberId(memberId) &&
    typeof journalId === "string" && (genesis === null || typeof genesis === "string");
  if (!understood) throw new RaftError("corrupt", "a meta record is malformed");
  return { clusterId, memberId, genesis, journalId };
}
