// A count followed by length-prefixed payloads (spec/replication.md §2). Payloads stay in this
// layout, which a publish also uses, so they are never copied individually.

import type { ByteWriter } from "@felix/wire";
import type { BodyReader } from "./body_reader.ts";
import { ProtocolError } from "./protocol_error.ts";

/** Maximum payloads per message. */
export const MAX_PAYLOADS = 65_536;

export interface PayloadRun {
  readonly count: number;
  /** The length-prefixed payloads, concatenated; parts split only between payloads. */
  readonly parts: readonly Uint8Array[];
}

/** Reads all payloads as a single view. */
export function readPayloads(body: BodyReader): PayloadRun {
  const count = body.count(MAX_PAYLOADS, 4);
  const { at } = body;
  for (let left = count; left > 0; left--) body.skip(body.u32());
  return { count, parts: [body.bytes.subarray(at, body.at)] };
}

/** Writes the count and reserves `bytes` for the data that follows. */
export function beginPayloads(out: ByteWriter, count: number, bytes: number): void {
  if (count > MAX_PAYLOADS) throw new ProtocolError("not_sendable", `${count} payloads`);
  out.ensure(4 + bytes);
  out.u32(count);
}

/** Writes the payloads, copying each part once. */
export function writePayloads(out: ByteWriter, { count, parts }: PayloadRun): void {
  beginPayloads(out, count, parts.reduce((sum, { length }) => sum + length, 0));
  for (const part of parts) out.bytes(part);
}
