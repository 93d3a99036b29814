// The records of `group_records` and `stream_records` in binary (spec/wire.md §5.8). The message
// follows them as JSON, and lists only the records that have further members, without their bytes.
// Rule: both forms decode to the same message.

import { read32, read64 } from "../big_endian.ts";
import type { ByteWriter } from "../byte_writer.ts";
import { abandonFrame, beginFrame, endFrame } from "../frame.ts";
import { decodeMessage } from "../json/json_decode.ts";
import { appendJson, encodeMessage } from "../json/json_encode.ts";
import { malformed } from "../json/json_reader.ts";
import type { GroupRecord } from "../messages/message_values.ts";
import type { Message } from "../messages/messages.ts";

/** Bit of `deno_features`: `group_records` and `stream_records` may have this layout. */
export const DENO_FEATURE_RECORD_LISTS = 0x1000;
/** The first byte of the payload. */
const RECORD_LIST = 4;

const HAS_ATTEMPTS = 0x01;
const HAS_TIME = 0x02;
const HAS_FOLLOWS = 0x04;
const HAS_BLOCK = 0x08;
const IS_IN_JSON = 0x10;
/** The flags that a record outside the JSON needs, and those that it may have. */
const FLAGS = {
  group_records: { needed: HAS_ATTEMPTS, known: HAS_ATTEMPTS | HAS_TIME | HAS_FOLLOWS | HAS_BLOCK },
  stream_records: { needed: HAS_TIME, known: HAS_TIME | HAS_BLOCK },
};

/** The most bytes of a record besides its payload and block. */
const FIXED_BYTES = 37;
/** Space for the JSON, so that a usual frame does not outgrow its buffer. */
const JSON_BYTES = 256;
const EMPTY = new Uint8Array(0);

type List = Extract<Message, { type: keyof typeof FLAGS }>;
/** A record of either message. */
type Listed =
  & { -readonly [Name in keyof GroupRecord]?: GroupRecord[Name] }
  & { offset: bigint; payload: Uint8Array };

/** Appends the frame of any message, with its records in binary if it has some. */
export function encodeWithRecords(message: Message, out: ByteWriter): void {
  if (!isList(message) || message.records.length === 0) return encodeMessage(message, out);
  const records: readonly Listed[] = message.records;
  let bytes = JSON_BYTES;
  for (const { payload, block } of records) {
    bytes += FIXED_BYTES + payload.length + (block?.length ?? 0);
  }
  out.ensure(bytes);
  const start = beginFrame(out, 0);
  out.u8(RECORD_LIST);
  out.u32(records.length);
  const inJson: Listed[] = [];
  for (const record of records) {
    const { offset, payload, attempts, timestamp_micros, follows, block } = record;
    const flags = flagsOf(record);
    out.u8(flags);
    if (flags & IS_IN_JSON) {
      inJson.push({ ...record, payload: EMPTY, ...block && { block: EMPTY } });
    } else out.u64(offset);
    if (flags & HAS_ATTEMPTS) out.u32(attempts!);
    if (flags & HAS_TIME) out.u64(timestamp_micros!);
    if (flags & HAS_FOLLOWS) out.u64(follows!);
    out.u32(payload.length);
    out.bytes(payload);
    if (block === undefined) continue;
    out.u32(block.length);
    out.bytes(block);
  }
  try {
    appendJson({ ...message, records: inJson } as Message, out);
  } catch (error) {
    abandonFrame(out, start);
    throw error;
  }
  endFrame(out, start);
}

function isList(message: Message): message is List {
  return message.type === "group_records" || message.type === "stream_records";
}

function flagsOf(record: Listed): number {
  let flags = 0;
  for (const name in record) {
    if (name === "offset" || name === "payload") continue;
    const value = record[name as keyof Listed];
    if (value === undefined || (name === "skipped_before" && value === 0n)) continue;
    if (name === "attempts") flags |= HAS_ATTEMPTS;
    else if (name === "timestamp_micros") flags |= HAS_TIME;
    else if (name === "follows") flags |= HAS_FOLLOWS;
    else if (name === "block") flags |= HAS_BLOCK;
    else return record.block === undefined ? IS_IN_JSON : IS_IN_JSON | HAS_BLOCK;
  }
  return flags;
}

/** Decodes either form. Nothing in the message is a view of `frame`. @throws {WireError} */
export function decodeWithRecords(frame: Uint8Array): Message {
  if (frame[0] !== RECORD_LIST) return decodeMessage(frame);
  const view = new DataView(frame.buffer, frame.byteOffset, frame.length);
  const count = read32(frame, 1);
  const message = decodeMessage(frame.subarray(endOfRecords(frame, count)));
  if (!isList(message)) throw malformed("binary records need a message that lists records");
  const { needed, known } = FLAGS[message.type];
  const inJson: readonly Listed[] = message.records;
  const records: Listed[] = [];
  let taken = 0;
  let at = 5;
  while (records.length < count) {
    const flags = frame[at++]!;
    let record: Listed | undefined;
    if ((flags & ~HAS_BLOCK) === IS_IN_JSON) record = inJson[taken++];
    else if ((flags & needed) !== 0 && (flags & ~known) === 0) {
      const offset = read64(frame, at);
      record = flags & HAS_ATTEMPTS
        ? { offset, payload: EMPTY, attempts: read32(frame, at + 8), skipped_before: 0n }
        : { offset, payload: EMPTY };
      at += flags & HAS_ATTEMPTS ? 12 : 8;
    }
    if (record === undefined) throw malformed("a binary record does not fit its message");
    if (flags & HAS_TIME) {
      record.timestamp_micros = view.getBigUint64(at);
      at += 8;
    }
    if (flags & HAS_FOLLOWS) {
      record.follows = read64(frame, at);
      at += 8;
    }
    record.payload = bytesAt(frame, at);
    at += 4 + record.payload.length;
    if (flags & HAS_BLOCK) {
      record.block = bytesAt(frame, at);
      at += 4 + record.block.length;
    }
    records.push(record);
  }
  if (taken < inJson.length) throw malformed("the JSON has a record without binary bytes");
  return Object.assign(message, { records });
}

/** Where the JSON begins. @throws {WireError} if the records do not end within the frame */
function endOfRecords(frame: Uint8Array, count: number): number {
  let at = 5;
  for (let left = count; left > 0 && at < frame.length; left--) {
    const flags = frame[at++]!;
    if ((flags & IS_IN_JSON) === 0) at += 8;
    if (flags & HAS_ATTEMPTS) at += 4;
    if (flags & HAS_TIME) at += 8;
    if (flags & HAS_FOLLOWS) at += 8;
    at += 4 + read32(frame, at);
    if (flags & HAS_BLOCK) at += 4 + read32(frame, at);
  }
  if (at >= frame.length) throw malformed("a truncated list of records");
  return at;
}

/** Copies the bytes whose length is at `at`. */
function bytesAt(frame: Uint8Array, at: number): Uint8Array {
  const start = at + 4;
  return frame.slice(start, start + read32(frame, at));
}
