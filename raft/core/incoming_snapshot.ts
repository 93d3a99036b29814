// Reassembles a snapshot from chunks, accepted only in order. Memory use grows with the bytes
// received, never with the announced size (spec/raft.md §5.7).

import type { SnapshotRequest } from "./messages.ts";

/** The chunks of one snapshot file received so far. */
export class IncomingSnapshot {
  readonly #pieces: Uint8Array[] = [];
  #received = 0;

  constructor(readonly index: number, readonly indexTerm: number, readonly totalBytes: number) {}

  /** Offset of the next expected byte. */
  get nextOffset(): number {
    return this.#received;
  }

  /** Whether all bytes have arrived. */
  get complete(): boolean {
    return this.#received === this.totalBytes;
  }

  /** Whether `request` belongs to this file. */
  continues({ index, indexTerm, totalBytes }: SnapshotRequest): boolean {
    return index === this.index && indexTerm === this.indexTerm && totalBytes === this.totalBytes;
  }

  /** Adds a chunk if it is the next one; otherwise ignores it. */
  add({ offset, data }: SnapshotRequest): void {
    if (offset !== this.#received || offset + data.length > this.totalBytes) return;
    this.#pieces.push(data);
    this.#received += data.length;
  }

  /** The whole file. */
  bytes(): Uint8Array {
    const bytes = new Uint8Array(this.totalBytes);
    let at = 0;
    for (const piece of this.#pieces) {
      bytes.set(piece, at);
      at += piece.length;
    }
    return bytes;
  }
}
