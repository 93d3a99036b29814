// Client requests forwarded between brokers (spec/replication.md §11): their message kinds and the
// error response for each. No I/O.

import { Kind } from "./protocol/mod.ts";
import type {
  ErrorName,
  ForwardCacheOp,
  ForwardError,
  ForwardPublish,
  PeerMessage,
} from "./protocol/mod.ts";

/** A client request forwarded by another broker. */
export type ForwardMessage = ForwardPublish | ForwardCacheOp;

/**
 * Handles a forwarded request. `incarnation` is that of the target stream or cache, or `null` if
 * unspecified. A rejection is sent back as an error response.
 */
export type AnswerForward = (
  message: ForwardMessage,
  incarnation: number | null,
) => Promise<PeerMessage>;

export function isForward(message: PeerMessage): message is ForwardMessage {
  switch (message.kind) {
    case Kind.forwardPublish:
    case Kind.authorizedForwardPublish:
    case Kind.extendedForwardPublish:
    case Kind.forwardCacheOp:
    case Kind.authorizedForwardCacheOp:
    case Kind.conditionalForwardCacheOp:
      return true;
    default:
      return false;
  }
}

/** Builds the error response for a forwarded request. */
export function forwardError(to: ForwardMessage, code: ErrorName, detail: string): ForwardError {
  const kind = "payloads" in to ? Kind.forwardPublishError : Kind.forwardCacheError;
  return { kind, code, detail };
}
