// Maps a broker's error response to an error class, by code and retry class. Text is matched only
// here, and only if the response has no code (spec/client.md §4, rules 1 and 2).

import { retryFromText } from "@felix/wire";
import { offeredCommand } from "@felix/wire/internal";
import {
  AuthError,
  ClosedError,
  ConnectionError,
  CursorError,
  NotFoundError,
  NotLeaderError,
  OutcomeUnknownError,
  OverloadedError,
  ShardUnavailableError,
  StaleClaimError,
} from "./classes.ts";
import { FelixError } from "./felix_error.ts";
import type { ErrorDetail, FelixErrorInit, RetryClass } from "./felix_error.ts";

/** A broker's error response as received. */
export interface BrokerRefusal {
  readonly message: string;
  /** The error code; absent if the stream has not negotiated codes. */
  readonly code?: string | undefined;
  readonly retry?: string | undefined;
  readonly reason?: string | undefined;
  readonly retryAfterMs?: number | undefined;
}

export interface FailureContext {
  readonly operation: string;
  readonly resource?: string | undefined;
  readonly broker?: string | undefined;
  readonly attempts?: number | undefined;
}

/** Reads a retry class; a word that is not known reads as `fatal` (spec/wire.md §7.1). */
export function readRetryClass(word: string | undefined): RetryClass | undefined {
  if (word === undefined) return undefined;
  return retryFromText(word);
}

function detailOf(refusal: BrokerRefusal): ErrorDetail | undefined {
  const { reason, retryAfterMs } = refusal;
  if (reason === undefined && retryAfterMs === undefined) return undefined;
  return {
    ...(reason === undefined ? {} : { reason }),
    ...(retryAfterMs === undefined ? {} : { retry_after_ms: retryAfterMs }),
  };
}

/** Converts a broker's error response to a `FelixError`. */
export function errorFromRefusal(refusal: BrokerRefusal, context: FailureContext): FelixError {
  const retry = readRetryClass(refusal.retry);
  const init: FelixErrorInit = {
    message: refusal.message,
    ...context,
    brokerCode: refusal.code,
    retry,
    detail: detailOf(refusal),
  };
  if (retry === "outcome_unknown") return new OutcomeUnknownError(init);
  if (refusal.reason === "cursor_too_old") {
    const [, requested = 0, available = 0] =
      /needs offset (\d+), but the oldest is (\d+):/.exec(refusal.message) ?? [];
    const offsets = { requested: BigInt(requested), available: BigInt(available) };
    return new CursorError("cursor_too_old", { ...init, ...offsets });
  }
  switch (refusal.code) {
    case undefined:
      return /forbidden/i.test(refusal.message)
        ? new AuthError("forbidden", init)
        : new FelixError("broker_error", { ...init, retryable: true });
    case "unauthenticated":
    case "forbidden":
    case "revoked":
      return new AuthError(refusal.code, init);
    case "not_found": {
      const kind = /^(stream|cache)(?: scope)? not found/.exec(refusal.message)?.[1];
      const advice = kind ? howToCreate(kind, context.resource) : "";
      return new NotFoundError({ ...init, message: init.message + advice });
    }
    case "shard_unavailable":
      return new ShardUnavailableError(init);
    case "not_leader":
      return new NotLeaderError(init);
    case "stale_claim":
      return new StaleClaimError(init);
    case "overloaded":
      return new OverloadedError(init);
    case "draining":
      return new ConnectionError("request", init);
    case "quorum_timeout":
    case "leadership_lost":
    case "unacknowledged":
    case "internal":
    case "storage":
      return retry === undefined
        ? new OutcomeUnknownError(init)
        : new FelixError(refusal.code, init);
    default:
      return new FelixError(refusal.code, init);
  }
}

/** The end of the message for a stream or cache that does not exist. */
export function howToCreate(kind: string, resource = "NAMESPACE/NAME"): string {
  const [namespace, name = "NAME"] = resource.split("/");
  const command = offeredCommand([kind, "create", name, { namespace }]);
  return `; create it with \`${command}\`, or with { create: true } in the client, ` +
    "which creates each name only once; on a standalone broker, list it in the catalog file";
}

/** The error of a call on a closed client. */
export function clientClosed(operation: string): ClosedError {
  return new ClosedError({ message: "the client is closed", operation });
}
