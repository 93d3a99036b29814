// Framing of peer connections: length, kind, payload. Messages are one-way; a request gets one
// response with the same id. The length is checked before anything is buffered, and each payload is
// copied once, into its own buffer.

import { RaftError } from "../raft_error.ts";

/** Frame types; each value is the type byte on the wire. */
export const FrameKind = { message: 0, request: 1, answer: 2 } as const;

export type FrameKind = typeof FrameKind[keyof typeof FrameKind];

export interface Frame {
  readonly kind: FrameKind;
  readonly payload: Uint8Array;
}

/** Size of the frame header: length and kind. */
const HEAD_BYTES = 5;
/** Maximum payload size; fits a batch of entries or a single larger entry. */
export const MAX_FRAME_BYTES = 16 * 1024 * 1024;

/** Reassembles frames from the chunks read from a connection. */
export class RaftFrameReader {
  readonly #head = new Uint8Array(HEAD_BYTES);
  #headBytes = 0;
  #payload: Uint8Array | null = null;
  #payloadBytes = 0;

  /** Consumes a chunk and yields the frames it completes; throws `corrupt` on an invalid header. */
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
