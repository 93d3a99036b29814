// Binary encoding of Raft messages: kind, sender, receiver and term, then the kind's fields in the
// order of `core/messages.ts`. Input that is not exactly one message is rejected, and nothing after
// it is read.

import type { Entry, EntryKind } from "../core/entry.ts";
import type { Content, Message } from "../core/messages.ts";
import { RaftError } from "../raft_error.ts";
import { ByteReader } from "./byte_reader.ts";
import type { ByteWriter } from "./byte_writer.ts";

/** A kind's type byte is its index in this list. */
const KINDS: readonly Content["kind"][] = [
  "vote_request",
  "vote_response",
  "append_request",
  "append_response",
  "snapshot_request",
  "snapshot_response",
  "timeout_now",
  "read_request",
  "read_response",
];

const flag = (value: boolean) => value ? 1 : 0;

export function encodeMessage(writer: ByteWriter, message: Message): void {
  writer.u8(KINDS.indexOf(message.kind));
  writer.u32(message.from);
  writer.u32(message.to);
  writer.u64(message.term);
  switch (message.kind) {
    case "vote_request":
      writer.u8(flag(message.pre));
      writer.u64(message.lastIndex);
      writer.u64(message.lastTerm);
      return writer.u8(flag(message.transfer));
    case "vote_response":
      writer.u8(flag(message.pre));
      return writer.u8(flag(message.granted));
    case "append_request":
      writer.u64(message.prevIndex);
      writer.u64(message.prevTerm);
      writer.u64(message.commit);
      writer.u64(message.round);
      writer.u32(message.entries.length);
      return message.entries.forEach((entry) => encodeEntry(writer, entry));
    case "append_response":
      writer.u8(flag(message.ok));
      writer.u64(message.matchIndex);
      writer.u64(message.rejectedPrev);
      writer.u64(message.conflictTerm);
      writer.u64(message.conflictIndex);
      writer.u64(message.round);
      writer.u16(message.level);
      return encodeText(writer, message.journalId);
    case "snapshot_request":
      writer.u64(message.index);
      writer.u64(message.indexTerm);
      writer.u64(message.totalBytes);
      writer.u64(message.offset);
      return writer.sized(message.data);
    case "snapshot_response":
      writer.u64(message.index);
      writer.u64(message.nextOffset);
      writer.u8(flag(message.done));
      return encodeText(writer, message.journalId);
    case "timeout_now":
      return;
    case "read_request":
      writer.u64(message.context);
      writer.u8(flag(message.catchUp));
      return encodeText(writer, message.journalId);
    case "read_response":
      writer.u64(message.context);
      writer.u8(flag(message.index !== null));
      return writer.u64(message.index ?? 0);
  }
}

/** Inverse of `encodeMessage`; entry and chunk data are views of `bytes`. */
export function decodeMessage(bytes: Uint8Array): Message {
  const reader = new ByteReader(bytes);
  const kind = KINDS[reader.u8()];
  if (kind === undefined) throw new RaftError("corrupt", "a message of an unknown kind");
  const head = { from: reader.u32(), to: reader.u32(), term: reader.u64() };
  const message = { ...head, ...decodeContent(reader, kind) };
  if (reader.left > 0) throw new RaftError("corrupt", `a ${kind} with trailing bytes`);
  return message;
}

function decodeContent(reader: ByteReader, kind: Content["kind"]): Content {
  const yes = () => reader.u8() === 1;
  const number = () => reader.u64();
  switch (kind) {
    case "vote_request":
      return { kind, pre: yes(), lastIndex: number(), lastTerm: number(), transfer: yes() };
    case "vote_response":
      return { kind, pre: yes(), granted: yes() };
    case "append_request": {
      const prevIndex = number();
      const fields = { prevIndex, prevTerm: number(), commit: number(), round: number() };
      return { kind, ...fields, entries: decodeEntries(reader, prevIndex) };
    }
    case "append_response":
      return {
        kind,
        ok: yes(),
        matchIndex: number(),
        rejectedPrev: number(),
        conflictTerm: number(),
        conflictIndex: number(),
        round: number(),
        level: reader.u16(),
        journalId: decodeText(reader),
      };
    case "snapshot_request": {
      const place = { index: number(), indexTerm: number(), totalBytes: number() };
      return { kind, ...place, offset: number(), data: reader.sized() };
    }
    case "snapshot_response":
      return {
        kind,
        index: number(),
        nextOffset: number(),
        done: yes(),
        journalId: decodeText(reader),
      };
    case "timeout_now":
      return { kind };
    case "read_request":
      return { kind, context: number(), catchUp: yes(), journalId: decodeText(reader) };
    case "read_response": {
      const context = number();
      const known = yes();
      const index = number();
      return { kind, context, index: known ? index : null };
    }
  }
}

/** The index is omitted: it follows from the entry's position in the batch. */
function encodeEntry(writer: ByteWriter, { term, kind, data }: Entry): void {
  writer.u64(term);
  writer.u8(kind);
  writer.sized(data);
}

function decodeEntries(reader: ByteReader, prevIndex: number): Entry[] {
  const entries: Entry[] = [];
  const count = reader.u32();
  if (!Number.isSafeInteger(prevIndex + count)) {
    throw new RaftError("out_of_range", "the index of an entry from a peer is beyond 2^53");
  }
  for (let left = count; left > 0; left--) {
    const index = prevIndex + entries.length + 1;
    const term = reader.u64();
    const kind = reader.u8();
    if (kind > 2) throw new RaftError("corrupt", "an entry of an unknown kind");
    entries.push({ index, term, kind: kind as EntryKind, data: reader.sized() });
  }
  return entries;
}

function encodeText(writer: ByteWriter, text: string): void {
  writer.sized(new TextEncoder().encode(text));
}

function decodeText(reader: ByteReader): string {
  return new TextDecoder().decode(reader.sized());
}
