// The errors that end a subscription. Those of a resumable one carry the offset from which the
// application can resubscribe without gaps or duplicates.

import {
  AuthError,
  CursorError,
  NotFoundError,
  SubscriptionLaggedError,
  SubscriptionLostError,
} from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";

/** Whether a position was refused because its log was replaced, so that no retry can succeed. */
export function isOtherLog(error: unknown): error is NotFoundError | CursorError {
  if (error instanceof CursorError) return error.detail?.["reason"] === "diverged";
  return error instanceof NotFoundError && !error.retryable;
}

/** Records are missing and `onGap` is `throw`; `next` is the first offset not received. */
export function laggedError(
  resource: string,
  next: bigint | null,
  resumeFrom: bigint | null,
): SubscriptionLaggedError {
  return new SubscriptionLaggedError({
    message: "records were dropped before delivery",
    operation: "subscribe",
    resource,
    resumeFrom: next ?? resumeFrom,
    lastOffset: next === null ? null : next - 1n,
  });
}

/** The subscription was interrupted and could not be resumed. */
export function lostError(
  resource: string,
  resumeFrom: bigint | null,
  cause: unknown,
): SubscriptionLostError {
  return new SubscriptionLostError({
    message: "the subscription was interrupted and could not be resumed",
    operation: "subscribe",
    resource,
    broker: cause instanceof FelixError ? cause.broker : undefined,
    resumeFrom,
    retryable: !(cause instanceof AuthError) || cause.retryable,
    cause,
  });
}

/** The broker has reported that the stream or cache is deleted. */
export function deletedError(
  kind: "stream" | "cache",
  operation: string,
  resource: string,
): NotFoundError {
  const message = `the ${kind} was deleted`;
  return new NotFoundError({ message, operation, resource, retryable: false });
}
