// A record's metadata (spec/storage.md §3.2): its publisher, key and headers. The key and headers
// are stored as one opaque block, exactly as the client sent it.

import { decodeUtf8, encodeUtf8 } from "./utf8.ts";

/** Maximum length of a publisher's name, in bytes of UTF-8. */
export const MAX_PUBLISHER_BYTES = 255;

const NO_PUBLISHER = Uint8Array.of(0);

/** A record's decoded metadata. */
export interface RecordExtension {
  /** The publisher's name; `null` if it was not recorded. */
  readonly publisher: string | null;
  /** The encoded key and headers (spec/wire.md §5.7); empty if the record has neither. */
  readonly block: Uint8Array;
}

/** Encodes each record's publisher and `block` (key and headers); `null` where it has neither. */
export function encodeExtensions(
  publisher: string | null,
  blocks: readonly Uint8Array[],
): (Uint8Array | null)[] {
  const head = publisher ? headOf(publisher) : NO_PUBLISHER;
  let size = 0;
  for (const { length } of blocks) if (length > 0) size += head.length + length;
  const bytes = new Uint8Array(size);
  let at = 0;
  return blocks.map((block) => {
    if (block.length === 0) return publisher ? head : null;
    bytes.set(head, at);
    bytes.set(block, at + head.length);
    // A view would move a small array off the heap, which costs more than all the rest.
    return blocks.length === 1 ? bytes : bytes.subarray(at, at += head.length + block.length);
  });
}

function headOf(publisher: string): Uint8Array {
  const name = encodeUtf8(publisher);
  if (name.length > MAX_PUBLISHER_BYTES) throw new RangeError("a publisher has 255 bytes at most");
  const head = new Uint8Array(1 + name.length);
  head[0] = name.length;
  head.set(name, 1);
  return head;
}

/** Decodes a record's publisher, key and headers; `block` is a view of `bytes`. */
export function decodeExtension(bytes: Uint8Array): RecordExtension {
  const end = 1 + (bytes[0] ?? 0);
  const publisher = end === 1 ? null : decodeUtf8(bytes.subarray(1, end));
  return { publisher, block: bytes.subarray(end) };
}
