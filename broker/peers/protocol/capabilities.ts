// Capability bits that decide what may be sent to a peer (spec/replication.md §4.1). A broker is
// never sent a message kind for which it has not announced support.

import type { PeerMessage } from "./frames.ts";
import { Kind } from "./kinds.ts";

/** The capability bit by which a peer announces that it grants read leases. */
export const READ_LEASE: bigint = 1n << 33n;

/**
 * Returns `message`, but if the peer's capability `bits` lack `READ_LEASE`, replaces a read lease
 * request or release with a plain leadership check (`fence`).
 */
export function readableBy(bits: bigint, message: PeerMessage): PeerMessage {
  const isLease = message.kind === Kind.leaseRequest || message.kind === Kind.leaseRelease;
  return isLease && (bits & READ_LEASE) === 0n ? { ...message, kind: Kind.fence } : message;
}
