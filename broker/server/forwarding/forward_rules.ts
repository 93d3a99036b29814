// Decides the next step after each response to a forwarded request, and the client's final result
// (spec/replication.md §11.2). No I/O. A write that may have been applied is never resent, and
// redirects are never followed in a cycle.

import { backoffMs } from "../../replication/mod.ts";
import type { ForwardAnswer, ForwardDone, ForwardOutcome, ForwardTarget } from "./types.ts";
import { DISK_FULL_MESSAGE } from "../../core/mod.ts";
import { KEY_MEMORY_FULL } from "@felix/storage/internal";
import { overQuota, QUOTA_REASON, REFUSAL } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";

/** The most attempts for one request, counting retries to the same broker. */
export const MAX_ATTEMPTS = 3;
const FIRST_DELAY_MS = 5;
const MAX_DELAY_MS = 80;

export type ForwardStep =
  | { readonly kind: "done"; readonly answer: ForwardDone }
  /** Send the request to `leader` immediately. */
  | { readonly kind: "follow"; readonly leader: ForwardTarget }
  /** Look up the leader again after a delay. */
  | { readonly kind: "retry"; readonly delayMs: number }
  | {
    readonly kind: "refuse";
    readonly outcome: Exclude<ForwardOutcome, "ok">;
    /** The error for the client; `null` to redirect it to the leader instead. */
    readonly refusal: Refusal | null;
  };

type Failure = Exclude<ForwardAnswer, ForwardDone>;

/**
 * The next step, given the response of the last broker in `asked`. `isRead` marks a request that is
 * safe to repeat, and `leftMs` is its remaining time.
 */
export function stepAfter(
  answer: ForwardAnswer,
  asked: readonly ForwardTarget[],
  isRead: boolean,
  leftMs: number,
): ForwardStep {
  if (answer.kind === "published" || answer.kind === "cached") return { kind: "done", answer };
  const final = finalRefusal(answer, isRead);
  if (final !== null) return final;
  const delayMs = backoffMs(FIRST_DELAY_MS, MAX_DELAY_MS, asked.length - 1);
  if (answer.kind === "not_leader") {
    const { leader } = answer;
    if (asked.some((each) => isSame(each, leader))) {
      return { kind: "refuse", outcome: "refused", refusal: unavailable(answer) };
    }
    if (asked.length < MAX_ATTEMPTS && leftMs > 0) return { kind: "follow", leader };
  } else if (asked.length < MAX_ATTEMPTS && leftMs > delayMs) return { kind: "retry", delayMs };
  return { kind: "refuse", outcome: "exhausted", refusal: unavailable(answer) };
}

function isSame(one: ForwardTarget, other: ForwardTarget): boolean {
  return one.node === other.node && one.generation === other.generation;
}

/** A refusal if a retry is useless or unsafe; `null` if one may succeed. */
function finalRefusal(answer: Failure, isRead: boolean): ForwardStep | null {
  if (answer.kind === "lost" && !isRead) {
    const message = "the shard's leader did not respond; the outcome is unknown";
    const refusal: Refusal = { code: "unacknowledged", message };
    return { kind: "refuse", outcome: "indeterminate", refusal };
  }
  if (answer.kind !== "refused") return null;
  const { code, detail: message } = answer;
  switch (code) {
    case "unauthorized": {
      // If the leader found the token expired, redirect the client, which then authenticates there
      // with its current token.
      if (message === "expired") return { kind: "refuse", outcome: "refused", refusal: null };
      const refusal: Refusal = { code: "forbidden", message: `forbidden: ${message}` };
      return { kind: "refuse", outcome: "refused", refusal };
    }
    case "malformed": {
      const refusal: Refusal = {
        code: codeIn(message, MISTAKES) ?? "invalid_request",
        message,
        ...message.includes(KEY_MEMORY_FULL) && { reason: "key_memory" },
      };
      return { kind: "refuse", outcome: "refused", refusal };
    }
    case "storage_failed": {
      const refusal: Refusal = { code: codeIn(message, UNKNOWN_OUTCOMES) ?? "storage", message };
      return { kind: "refuse", outcome: "indeterminate", refusal };
    }
    case "overload": {
      const prefix = `${QUOTA_REASON}: `;
      if (!message.startsWith(prefix)) return null;
      const refusal = overQuota(message.slice(prefix.length));
      return { kind: "refuse", outcome: "refused", refusal };
    }
    case "unsupported":
      return { kind: "refuse", outcome: "refused", refusal: null };
    default:
      return null;
  }
}

const MISTAKES = ["limit_exceeded"] as const;
const UNKNOWN_OUTCOMES = ["quorum_timeout", "leadership_lost", "unacknowledged"] as const;

/** The error code at the start of the leader's `detail`. */
function codeIn<Code extends string>(detail: string, codes: readonly Code[]): Code | undefined {
  return codes.find((code) => detail.startsWith(code));
}

/** The refusal of a request that had no effect and can be retried. */
function unavailable(answer: Failure): Refusal {
  if (answer.kind === "refused" && answer.code === "overload") {
    return REFUSAL.queueFull;
  }
  if (answer.kind === "refused" && answer.detail.endsWith(DISK_FULL_MESSAGE)) {
    return { code: "storage", message: answer.detail, retry: "retry", reason: "disk_full" };
  }
  const code = "shard_unavailable";
  if (answer.kind === "unsent" || answer.kind === "lost") {
    const message = "the shard's broker cannot be reached";
    return { code, message, reason: "owner_unavailable" };
  }
  if (answer.kind === "refused" && answer.code === "unavailable") {
    return { code, message: `the shard is not served yet: ${answer.detail}`, reason: "not_ready" };
  }
  return { code, message: "the brokers do not agree on the shard's leader yet", reason: "stale" };
}
