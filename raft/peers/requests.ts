// Requests to a member, over a peer connection or HTTP. A request has a route and a body; a
// response has an HTTP status and a body.

import type { MemberId } from "../core/entry.ts";
import type { Message } from "../core/messages.ts";
import { ByteReader } from "./byte_reader.ts";
import type { ByteWriter } from "./byte_writer.ts";
import { FrameKind } from "./frames.ts";

export interface PeerRequest {
  /** Correlates a request with its response on a connection. */
  readonly id: number;
  readonly route: string;
  readonly body: Uint8Array;
}

export interface PeerAnswer {
  /** An HTTP status; 200 on success. */
  readonly status: number;
  readonly body: Uint8Array;
}

/** Handles incoming messages and requests. */
export interface PeerHandler {
  /** Handles a message; `address` is what its sender gave as its own, or `null`. */
  message(message: Message, address: string | null): void;
  /** Called when bytes from a member arrive that do not complete a frame. */
  arriving?(from: MemberId): void;
  /** Handles a request; `from` is 0 if an operator sent it. */
  request(route: string, body: Uint8Array, from: MemberId): Promise<PeerAnswer>;
}

export function jsonAnswer(status: number, value: unknown): PeerAnswer {
  return { status, body: new TextEncoder().encode(JSON.stringify(value)) };
}

export function encodeRequest(writer: ByteWriter, { id, route, body }: PeerRequest): void {
  writeFrame(writer, FrameKind.request, () => {
    writer.u32(id);
    writer.sized(new TextEncoder().encode(route));
    writer.raw(body);
  });
}

export function decodeRequest(payload: Uint8Array): PeerRequest {
  const reader = new ByteReader(payload);
  const id = reader.u32();
  const route = new TextDecoder().decode(reader.sized());
  return { id, route, body: reader.raw(reader.left) };
}

export function encodeAnswer(writer: ByteWriter, id: number, { status, body }: PeerAnswer): void {
  writeFrame(writer, FrameKind.answer, () => {
    writer.u32(id);
    writer.u16(status);
    writer.raw(body);
  });
}

export function decodeAnswer(payload: Uint8Array): PeerAnswer & { readonly id: number } {
  const reader = new ByteReader(payload);
  return { id: reader.u32(), status: reader.u16(), body: reader.raw(reader.left) };
}

/** Writes a frame whose payload is produced by `write`. */
export function writeFrame(writer: ByteWriter, kind: FrameKind, write: () => void): void {
  const at = writer.length;
  writer.u32(0);
  writer.u8(kind);
  write();
  // The length excludes the 5-byte header, which includes the kind.
  writer.closeLength(at, 5);
}
