// Writes the common fields that `BodyReader` reads (spec/replication.md §2). A value that the
// receiver would reject is rejected here, before anything is sent.

import type { ByteWriter } from "@felix/wire";
import { MAX_TEXT_BYTES } from "./body_reader.ts";
import type { BodyReader, ShardRef } from "./body_reader.ts";
import { ERROR_NAMES, LOG_NAMES } from "./kinds.ts";
import type { ErrorName, LogName } from "./kinds.ts";
import { ProtocolError } from "./protocol_error.ts";

/** Reads and writes the body of one or more message kinds, excluding the correlation id. */
export interface BodyCodec<Message> {
  read(body: BodyReader, kind: number): Message;
  write(out: ByteWriter, message: Message): void;
}

/** Writes length-prefixed text of at most `maxBytes` bytes. */
export function writeText(out: ByteWriter, text: string, maxBytes: number = MAX_TEXT_BYTES): void {
  const at = out.length;
  out.u32(0);
  const bytes = out.utf8(text);
  if (bytes > maxBytes) {
    throw new ProtocolError("not_sendable", `a string of ${bytes} bytes is too long`);
  }
  out.u32At(at, bytes);
}

/** Writes human-readable text, truncated at a character boundary if too long. */
export function writeDetail(out: ByteWriter, text: string): void {
  const at = out.length;
  out.u32(0);
  let bytes = out.utf8(text.slice(0, MAX_TEXT_BYTES));
  if (bytes > MAX_TEXT_BYTES) {
    bytes = MAX_TEXT_BYTES;
    while ((out.buffer[at + 4 + bytes]! & 0xc0) === 0x80) bytes--;
    out.length = at + 4 + bytes;
  }
  out.u32At(at, bytes);
}

/** Writes length-prefixed bytes. */
export function writeBlob(out: ByteWriter, bytes: Uint8Array): void {
  out.u32(bytes.length);
  out.bytes(bytes);
}

export function writeShard(out: ByteWriter, shard: ShardRef): void {
  writeText(out, shard.tenant);
  writeText(out, shard.namespace);
  writeText(out, shard.name);
  out.u32(shard.shard);
  out.u64n(shard.generation);
}

export function writeLog(out: ByteWriter, log: LogName): void {
  out.u8(LOG_NAMES.indexOf(log) + 1);
}

export function writeError(out: ByteWriter, code: ErrorName): void {
  out.u16(ERROR_NAMES.indexOf(code) + 1);
}
