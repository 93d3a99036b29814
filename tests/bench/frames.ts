// A minimal protocol implementation for loads that must use almost no CPU: JSON frames are encoded
// once, and responses are identified by their first bytes. Other loads use the client library.

import type { Target } from "./cell.ts";

export const HEADER_BYTES = 12;

/** The `auth` frame that the published Python client sends (spec/interop.md §2.2). */
export function authFrame(target: Target): Uint8Array<ArrayBuffer> {
  return jsonFrame({
    type: "auth",
    tenant_id: target.tenant,
    token: target.token,
    client_flags: 0x1fff,
    client_features: 0xfb77ffff,
    client_features_hi: 0xf,
  });
}

/** Encodes `message` as a JSON frame with no flags set. */
export function jsonFrame(message: unknown): Uint8Array<ArrayBuffer> {
  const body = new TextEncoder().encode(JSON.stringify(message));
  const frame = new Uint8Array(HEADER_BYTES + body.length);
  const view = new DataView(frame.buffer);
  view.setUint32(0, 0x464c5831);
  view.setUint16(4, 1);
  view.setUint32(8, body.length);
  frame.set(body, HEADER_BYTES);
  return frame;
}

/** Length of the first frame in `bytes`, or 0 if that frame is incomplete. */
export function wholeFrame(bytes: Uint8Array): number {
  if (bytes.length < HEADER_BYTES) return 0;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const length = HEADER_BYTES + view.getUint32(8);
  return length <= bytes.length ? length : 0;
}

export function frameText(frame: Uint8Array): string {
  return new TextDecoder().decode(frame.subarray(HEADER_BYTES));
}

/** Reads the next JSON message, or `null` at the end of the stream. For low volumes only. */
export async function readMessage(
  reader: ReadableStreamBYOBReader,
): Promise<Record<string, unknown> | null> {
  const header = await reader.read(new Uint8Array(HEADER_BYTES), { min: HEADER_BYTES });
  if (header.done) return null;
  const view = new DataView(header.value.buffer);
  const length = view.getUint32(8);
  const body = await reader.read(new Uint8Array(length), { min: length });
  if (body.done) return null;
  return JSON.parse(new TextDecoder().decode(body.value)) as Record<string, unknown>;
}
