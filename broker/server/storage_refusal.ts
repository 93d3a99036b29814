// Converts storage errors to refusals. Their messages name files, so they go only to the broker's
// log; the client learns whether a retry can help.

import { StorageError } from "@felix/storage";
import { EntryTooLargeError } from "@felix/storage/internal";
import { CommitUnknownError, DISK_FULL_MESSAGE, GroupRefused, NotReadyError } from "../core/mod.ts";
import type { BrokerContext } from "./context.ts";
import type { Refusal } from "./refusal.ts";

/** Logs why `operation` failed, and returns the refusal for the client. */
export function storageRefusal(
  context: BrokerContext,
  operation: string,
  error: unknown,
): Refusal {
  if (error instanceof CommitUnknownError) {
    return { code: error.code, message: `${operation}: ${error.message}` };
  }
  if (error instanceof NotReadyError) {
    const message = `${operation} not served: ${error.message}`;
    return { code: "shard_unavailable", message, reason: "not_ready" };
  }
  if (error instanceof EntryTooLargeError) {
    return {
      code: "limit_exceeded",
      message: `${operation} not served: ${error.message}`,
      retry: "fatal",
    };
  }
  context.onStorageFailure(`${operation} failed`, error);
  const code = error instanceof StorageError ? error.code : "internal";
  if (code === "internal") {
    return { code, message: `${operation} not served: internal error` };
  }
  if (code === "key_memory") {
    // This message names only the cache and a setting.
    const message = `${operation} not served: ${(error as StorageError).message}`;
    return { code: "limit_exceeded", message, retry: "fatal", reason: code };
  }
  if (code === "full") {
    const message = `${operation} not served: ${DISK_FULL_MESSAGE}`;
    return { code: "storage", message, retry: "retry", reason: "disk_full" };
  }
  if (code === "newer_release") {
    const message = `${operation} not served: its log was written by a newer release of Felix`;
    return { code: "storage", message, retry: "fatal", reason: code };
  }
  // After a failed fsync the record may or may not be stored; other failures wrote nothing.
  const unsure = code === "sync_failed";
  const message = unsure
    ? `${operation} not served: whether it was stored is known only after a restart`
    : `${operation} not served: the log refused it: ${code}`;
  return { code: "storage", message, ...(unsure ? {} : { retry: "retry" }) };
}

/**
 * Converts an error to a refusal for a request that is safe to repeat, so that a change of leader
 * is reported as retryable.
 */
export function repeatableRefusal(
  context: BrokerContext,
  operation: string,
  error: unknown,
): Refusal {
  const isDeposed = error instanceof StorageError && error.code === "stale_generation";
  if (isDeposed || error instanceof CommitUnknownError) {
    const message = `${operation} not served: the shard's leader may have changed`;
    return { code: "leadership_lost", retry: "retry", message };
  }
  if (!(error instanceof GroupRefused)) return storageRefusal(context, operation, error);
  const { code, retry, reason } = error;
  const message = `${operation} not served: ${error.message}`;
  return { code, retry, message, ...reason !== undefined && { reason } };
}
