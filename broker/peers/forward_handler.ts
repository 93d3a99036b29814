// Requests of clients on their way between brokers (spec/replication.md §11): which messages they
// are, and the shape that a refusal of each has. Pure.

import { Kind } from "./protocol/mod.ts";
import type {
  ErrorName,
  ForwardCacheOp,
  ForwardError,
  ForwardPublish,
  PeerMessage,
} from "./protocol/mod.ts";

/** What a client asked another broker for. */
export type ForwardMessage = ForwardPublish | ForwardCacheOp;

/**
 * Answers what another broker hands on. `incarnation`: of the stream or cache that is meant;
 * `null`: it does not say. May reject: then it is told so.
 */
export type AnswerForward = (
  message: ForwardMessage,
  incarnation: number | null,
) => Promise<PeerMessage>;

/** Whether a message is such a request. */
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

/** The refusal of such a request. */
export function forwardError(to: ForwardMessage, code: ErrorName, detail: string): ForwardError {
  const kind = "payloads" in to ? Kind.forwardPublishError : Kind.forwardCacheError;
  return { kind, code, detail };
}
