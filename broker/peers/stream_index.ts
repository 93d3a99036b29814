// Assigns requests to the streams of a connection (spec/replication.md §4.3). Election and liveness
// traffic never queues behind records, and requests for one shard stay in order.

import { Kind } from "./protocol/mod.ts";
import type { PeerMessage } from "./protocol/mod.ts";

/** Index of the control stream. */
export const CONTROL = 0;

/** Picks the connection's stream for `message`: 0 for elections and pings, else 1 to `streams`. */
export function streamIndexOf(message: PeerMessage, streams: number): number {
  switch (message.kind) {
    case Kind.forwardPublish:
    case Kind.authorizedForwardPublish:
    case Kind.extendedForwardPublish:
    case Kind.forwardCacheOp:
    case Kind.authorizedForwardCacheOp:
    case Kind.conditionalForwardCacheOp: {
      const { tenant, namespace, name, shard } = message.shard;
      const shared = Math.max(1, streams - 1);
      return 1 + hash(`${tenant}/${namespace}/${name}/${shard}`) % shared;
    }
    case Kind.fence:
    case Kind.streamFence:
    case Kind.inSync:
    case Kind.leaseRequest:
    case Kind.leaseRelease:
    case Kind.replicateFetch:
    case Kind.replicateLabelledFetch:
    case Kind.replicateTimedFetch:
      return CONTROL;
    default:
      return "shard" in message ? streams : CONTROL;
  }
}

function hash(text: string): number {
  let sum = 0;
  for (let at = 0; at < text.length; at++) sum = (Math.imul(sum, 31) + text.charCodeAt(at)) >>> 0;
  return sum;
}
