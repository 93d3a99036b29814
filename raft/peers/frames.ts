// What members put on a connection: frames of a length, a kind and a payload. Messages go one way
// and are not answered; a request gets one answer with its number. Rule: a frame's length is
// checked before any of it is kept, and each payload is copied once, into memory of its own.

import { RaftError } from "../raft_error.ts";

/** What a frame holds; the value is its byte. */
export const FrameKind = { message: 0, request: 1, answer: 2 } as const;

/** One of `FrameKind`. */
export type FrameKind = typeof FrameKind[keyof typeof FrameKind];

/** A frame as it came in. */
export interface Frame {
  readonly kind: FrameKind;
  readonly payload: Uint8Array;
}

/** Length and kind. */
const HEAD_BYTES = 5;
/** The longest payload: a batch of entries, or one entry that is longer. */
export const MAX_FRAME_BYTES = 16 * 1024 * 1024;

/** Puts frames together from the pieces in which a connection brings them. */
export class RaftFrameReader {
  readonly #head = new Uint8Array(HEAD_BYTES);
  #headBytes = 0;
  #payload: Uint8Array | null = null;
  #payloadBytes = 0;

  /** Takes the next piece; the frames that it completes. `corrupt` when it cannot be one. */
  *push(piece: Uint8Array): Iterable<Frame> {
    let at = 0;
    while (at < piece.length) {
      if (this.#payload === null) {
        at += this.#fillHead(piece.subarray(at));
        if (this.#headBytes < HEAD_BYTES) return;
        this.#begin();
      }
      const payload = this.#payload!;
      const taken = piece.subarray(at, at + payload.length - this.#payloadBytes);
      payload.set(taken, this.#payloadBytes);
      this.#payloadBytes += taken.length;
      at += taken.length;
      if (this.#payloadBytes < payload.length) return;
      this.#payload = null;
      this.#headBytes = 0;
      yield { kind: this.#head[4] as FrameKind, payload };
    }
  }

  #fillHead(piece: Uint8Array): number {
    const taken = piece.subarray(0, HEAD_BYTES - this.#headBytes);
    this.#head.set(taken, this.#headBytes);
    this.#headBytes += taken.length;
    return taken.length;
  }

  #begin(): void {
    const length = new DataView(this.#head.buffer).getUint32(0);
    if (length > MAX_FRAME_BYTES || this.#head[4]! > FrameKind.answer) {
      throw new RaftError("corrupt", `a peer sent a frame of kind ${this.#head[4]}, ${length} B`);
    }
    this.#payload = new Uint8Array(length);
    this.#payloadBytes = 0;
  }
}
