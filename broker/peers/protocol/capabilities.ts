// Capability bits that decide what may be sent to a peer (spec/replication.md §4.1). A broker is
// never sent a message kind for which it has not announced support.

import type { PeerMessage } from "./frames.ts";
import { Kind } from "./kinds.ts";

/** The capability bit by which a peer announces that it grants read leases. */
export const READ_LEASE: bigint = 1n << 33n;

/** The capability bit by which a peer announces that its votes say where a stream begins. */
export const STREAM_HEAD: bigint = 1n << 34n;

/** Returns `message`, or a plain `fence` in place of a variant that a peer with `bits` lacks. */
export function readableBy(bits: bigint, message: PeerMessage): PeerMessage {
  switch (message.kind) {
    case Kind.leaseRequest:
    case Kind.leaseRelease:
      return (bits & READ_LEASE) === 0n ? { ...message, kind: Kind.fence } : message;
    case Kind.streamFence:
      return (bits & STREAM_HEAD) === 0n ? { ...message, kind: Kind.fence } : message;
    default:
      return message;
  }
}
