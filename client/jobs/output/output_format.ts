// The frames of a job's output (spec/jobs.md §14), and the marks that name a place in it. Pure.

import { fromUtf8 } from "../../internal/bytes.ts";

/** An encoded value that a job has written. */
export interface Chunk {
  /** The step that wrote it; empty outside of steps. */
  readonly step: string;
  readonly data: Uint8Array;
}

/** A chunk, or a discard that leaves only the first `keep` chunks. */
export type Frame = Chunk | { readonly keep: number };

/** The end of the first bytes of an output, from which a broker can tell whether it has them. */
export interface Mark {
  readonly position: number;
  /** The 32-bit FNV-1a of the bytes. */
  readonly hash: number;
}

export const START: Mark = { position: 0, hash: 0x811c9dc5 };

/** In place of the length of a step's name. */
const DISCARD = 0xffff;
const HEAD_BYTES = 6;
const CURSOR = /^(\d{1,7})-([0-9a-f]{1,8})$/;
const encoder = new TextEncoder();

/** The mark after `bytes` that follow `mark`. */
export function markAfter({ position, hash }: Mark, bytes: Uint8Array): Mark {
  for (let at = 0; at < bytes.length; at++) hash = Math.imul(hash ^ bytes[at]!, 0x01000193);
  return { position: position + bytes.length, hash: hash >>> 0 };
}

export function cursorOf({ position, hash }: Mark): string {
  return `${position}-${hash.toString(16)}`;
}

/** The inverse of `cursorOf`; `null` for any other value. */
export function markOf(cursor: unknown): Mark | null {
  const [, position, hash] = typeof cursor === "string" && CURSOR.exec(cursor) || [];
  return hash === undefined ? null : { position: Number(position), hash: parseInt(hash, 16) };
}

export function isOutputCursor(cursor: string): boolean {
  return markOf(cursor) !== null;
}

/** Two bytes for the length of the step's name, four for that of the data, and then both. */
export function encodeFrame(frame: Frame): Uint8Array {
  if ("keep" in frame) return withHead(HEAD_BYTES, DISCARD, frame.keep);
  const { step, data } = frame;
  const name = encoder.encode(step);
  const bytes = withHead(HEAD_BYTES + name.length + data.length, name.length, data.length);
  bytes.set(name, HEAD_BYTES);
  bytes.set(data, HEAD_BYTES + name.length);
  return bytes;
}

function withHead(length: number, short: number, long: number): Uint8Array {
  const bytes = new Uint8Array(length);
  bytes.set([short >> 8, short, long >> 24, long >> 16, long >> 8, long]);
  return bytes;
}

export function concatenated(parts: readonly Uint8Array[]): Uint8Array {
  if (parts.length === 1) return parts[0]!;
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/** Turns the bytes of an output, in pieces of any size, into frames. */
export class FrameReader {
  /** The end of all bytes so far. */
  received: Mark;
  /** The end of the last frame that was taken. */
  taken: Mark;
  /** The bytes between the two marks. */
  #bytes: Uint8Array = new Uint8Array(0);

  /** Reads the frames after `from`, which must be the end of one. */
  constructor(from: Mark = START) {
    this.received = from;
    this.taken = from;
  }

  add(bytes: Uint8Array): void {
    this.received = markAfter(this.received, bytes);
    this.#bytes = this.#bytes.length === 0 ? bytes : concatenated([this.#bytes, bytes]);
  }

  /** The next frame; `null` if it is not complete yet. */
  take(): Frame | null {
    const bytes = this.#bytes;
    if (bytes.length < HEAD_BYTES) return null;
    const short = bytes[0]! << 8 | bytes[1]!;
    const long = (bytes[2]! << 24 | bytes[3]! << 16 | bytes[4]! << 8 | bytes[5]!) >>> 0;
    const end = HEAD_BYTES + (short === DISCARD ? 0 : short + long);
    if (bytes.length < end) return null;
    this.taken = markAfter(this.taken, bytes.subarray(0, end));
    this.#bytes = bytes.subarray(end);
    if (short === DISCARD) return { keep: long };
    const step = fromUtf8(bytes.subarray(HEAD_BYTES, HEAD_BYTES + short));
    return { step, data: bytes.subarray(HEAD_BYTES + short, end) };
  }
}
