// Encodes a record's key and headers as the block that precedes its payload in an extended frame
// (spec/wire.md §5.7). A record with neither has an empty block.

import { walkBlock } from "./block_layout.ts";
import { ByteWriter } from "../byte_writer.ts";
import { read32 } from "../big_endian.ts";

/** One header of a record. */
export interface RecordHeader {
  /** The header name: 1 to 65,535 bytes of UTF-8. A name may occur more than once. */
  readonly name: string;
  /** The header value: arbitrary bytes. */
  readonly value: Uint8Array;
}

/** A record's key and headers. */
export interface RecordBlock {
  /** The record key, which does not affect shard routing. An empty key differs from no key. */
  readonly key?: Uint8Array | undefined;
  /** The headers, in order. */
  readonly headers: readonly RecordHeader[];
}

/** Prefix of the header names reserved for the broker, which rejects them on a publish. */
export const RESERVED_HEADER_PREFIX = "felix.";
/** Largest single record, with its block (spec/wire.md §1.7). */
export const MAX_RECORD_BYTES: number = 8 * 1024 * 1024;

/** Maximum headers of a new record. A stored record may have more. */
export const MAX_HEADERS = 1024;

const RESERVED = new TextEncoder().encode(RESERVED_HEADER_PREFIX);
const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });

/**
 * Encodes a block; empty if there is neither a key nor a header.
 * @throws {RangeError} a name is empty or longer than 65,535 bytes
 */
export function encodeRecordBlock({ key, headers }: RecordBlock): Uint8Array {
  if (key === undefined && headers.length === 0) return new Uint8Array(0);
  let maxBytes = 9 + (key?.length ?? 0);
  for (const { name, value } of headers) maxBytes += 6 + 3 * name.length + value.length;
  const out = new ByteWriter(maxBytes);
  writeRecordBlock(out, key, headers);
  return out.written();
}

/** Appends a block to `out`; a key that is text is encoded as UTF-8. @throws {RangeError} */
export function writeRecordBlock(
  out: ByteWriter,
  key: Uint8Array | string | undefined,
  headers: readonly RecordHeader[],
): void {
  if (key === undefined && headers.length === 0) return;
  out.u8(key === undefined ? 0 : 1);
  if (key !== undefined) {
    const at = out.length;
    out.u32(0);
    if (typeof key === "string") out.utf8(key);
    else out.bytes(key);
    out.u32At(at, out.length - at - 4);
  }
  out.u32(headers.length);
  for (const { name, value } of headers) {
    const at = out.length;
    out.u16(0);
    const bytes = out.utf8(name);
    if (bytes === 0 || bytes > 0xffff) throw new RangeError("a header name has 1 to 65,535 bytes");
    out.buffer[at] = bytes >> 8;
    out.buffer[at + 1] = bytes & 0xff;
    out.u32(value.length);
    out.bytes(value);
  }
}

/** Decodes a block; the key and values are views of `bytes`. @throws {WireError} `malformed` */
export function decodeRecordBlock(bytes: Uint8Array): RecordBlock {
  const headers: RecordHeader[] = [];
  walkBlock(bytes, 0, bytes.length, (nameStart, nameEnd, valueEnd) => {
    const name = utf8.decode(bytes.subarray(nameStart, nameEnd));
    headers.push({ name, value: bytes.subarray(nameEnd + 4, valueEnd) });
  });
  const key = recordKeyOf(bytes);
  return key === undefined ? { headers } : { key, headers };
}

/** Checks a block without decoding it. @throws {WireError} `malformed` */
export function checkRecordBlock(bytes: Uint8Array): void {
  walkBlock(bytes, 0, bytes.length);
}

/** The key in a well-formed block, as a view. */
export function recordKeyOf(bytes: Uint8Array): Uint8Array | undefined {
  return bytes[0] === 1 ? bytes.subarray(5, 5 + read32(bytes, 1)) : undefined;
}

/** The number of headers in the well-formed block of `bytes` in [start, end). */
export function headerCountOf(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
  if (start === end) return 0;
  return read32(bytes, start + 1 + (bytes[start] === 1 ? 4 + read32(bytes, start + 1) : 0));
}

/** Whether any of the well-formed `blocks` has more than `MAX_HEADERS`; see `hasReservedHeader`. */
export function hasTooManyHeaders(blocks: Uint8Array): boolean {
  for (let at = 0; at < blocks.length;) {
    const end = at + 4 + read32(blocks, at);
    if (headerCountOf(blocks, at + 4, end) > MAX_HEADERS) return true;
    at = end;
  }
  return false;
}

/**
 * Whether any header in `blocks` has a reserved name. The blocks are length-prefixed and back to
 * back, as in `PublishFrame.blocks`.
 * @throws {WireError} `malformed`
 */
export function hasReservedHeader(blocks: Uint8Array): boolean {
  let found = false;
  const check = (nameStart: number, nameEnd: number): void => {
    found ||= nameEnd - nameStart >= RESERVED.length &&
      RESERVED.every((byte, index) => blocks[nameStart + index] === byte);
  };
  for (let at = 0; at < blocks.length && !found;) {
    const end = at + 4 + read32(blocks, at);
    walkBlock(blocks, at + 4, end, check);
    at = end;
  }
  return found;
}
