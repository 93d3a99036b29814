// The base class of this package's errors. The broker's retry class, if sent, decides whether a
// call may be retried; otherwise the error's class does (spec/client.md §4).

/** How a failed request may be sent again (spec/wire.md §7.1). */
export type RetryClass = "retry" | "retry_after" | "redirect" | "outcome_unknown" | "fatal";

/**
 * Stable codes of {@link FelixError}. An unknown code from a newer broker is passed through
 * unchanged.
 */
export type FelixErrorCode =
  | "broker_error"
  | "closed"
  | "connection"
  | "cursor_in_future"
  | "cursor_too_old"
  | "forbidden"
  | "group_removed"
  | "invalid_argument"
  | "invalid_data"
  | "invalid_request"
  | "job_cancelled"
  | "job_dead"
  | "job_expired"
  | "job_result_unusable"
  | "job_unknown"
  | "limit_exceeded"
  | "lock_lost"
  | "not_found"
  | "not_leader"
  | "offset_mismatch"
  | "outcome_unknown"
  | "overloaded"
  | "producer_in_doubt"
  | "producer_stopped"
  | "protocol"
  | "revoked"
  | "runtime_unsupported"
  | "sequence_expired"
  | "sequence_gap"
  | "sequence_reused"
  | "shard_unavailable"
  | "stale_claim"
  | "subscription_lagged"
  | "subscription_lost"
  | "timeout"
  | "unauthenticated"
  | "unknown_producer"
  | "unsupported"
  | (string & Record<never, never>);

/** Details of an error, such as `reason` or `retry_after_ms`. */
export type ErrorDetail = Readonly<Record<string, string | number>>;

/** Constructor arguments of {@link FelixError}. */
export interface FelixErrorInit {
  /** Human-readable message; not stable. */
  readonly message: string;
  /** The operation, such as `publish`, `cache.get` or `subscribe`. */
  readonly operation: string;
  /** The target, such as `default/orders`, or `default/orders/3` if the shard is known. */
  readonly resource?: string | undefined;
  /** Address of the last broker that responded or failed, as `host:port`. */
  readonly broker?: string | undefined;
  /** Number of attempts made; default 1. */
  readonly attempts?: number | undefined;
  /** The broker's own code, when it sent one. */
  readonly brokerCode?: string | undefined;
  /** The broker's retry class, when it sent one. */
  readonly retry?: RetryClass | undefined;
  /** Details such as `reason` or `retry_after_ms`. */
  readonly detail?: ErrorDetail | undefined;
  /** Used if the broker sent no retry class; the default depends on the error's class. */
  readonly retryable?: boolean | undefined;
  /** The underlying error. */
  readonly cause?: unknown;
}

/**
 * Any failure of the client. Test `code` (stable) or the class, never `message`.
 *
 * @example
 * ```ts
 * import { FelixError } from "@felix/client/errors";
 *
 * function mayTryAgain(error: unknown): boolean {
 *   return error instanceof FelixError && error.retryable;
 * }
 * ```
 */
export class FelixError extends Error {
  /** Name of the class. */
  override readonly name: string = "FelixError";
  /** The error code; always set, and stable across releases. */
  readonly code: FelixErrorCode;
  /** The broker's code, when it sent one. */
  readonly brokerCode?: string;
  /** The broker's retry class, when it sent one. */
  readonly retry?: RetryClass;
  /** Details of the error: `reason`, `retry_after_ms`, `phase`. */
  readonly detail?: ErrorDetail;
  /** Sending the same request again cannot apply it twice and may succeed. */
  readonly retryable: boolean;
  /** The write may have been applied. */
  readonly outcomeUnknown: boolean;
  /** The operation, such as `publish`, `cache.get` or `subscribe`. */
  readonly operation: string;
  /** The target, such as `default/orders`, or `default/orders/3` if the shard is known. */
  readonly resource?: string;
  /** Address of the last broker that responded or failed. */
  readonly broker?: string;
  /** Number of attempts made. */
  readonly attempts: number;

  /** Creates the error; `retryable` follows the broker's retry class when there is one. */
  constructor(code: FelixErrorCode, init: FelixErrorInit) {
    super(init.message, init.cause === undefined ? undefined : { cause: init.cause });
    this.code = code;
    this.operation = init.operation;
    this.attempts = init.attempts ?? 1;
    const retry = init.retry;
    this.retryable = retry === undefined
      ? init.retryable ?? false
      : retry === "retry" || retry === "retry_after" || retry === "redirect";
    this.outcomeUnknown = retry === "outcome_unknown" || code === "outcome_unknown";
    if (retry !== undefined) this.retry = retry;
    if (init.brokerCode !== undefined) this.brokerCode = init.brokerCode;
    if (init.detail !== undefined) this.detail = init.detail;
    if (init.resource !== undefined) this.resource = init.resource;
    if (init.broker !== undefined) this.broker = init.broker;
  }
}

/**
 * Makes `instanceof` recognize these classes' errors from any copy of this package, since bundlers
 * may put several into one program. A subclass that is not listed keeps the usual check.
 */
export function brand(classes: Readonly<Record<string, { readonly prototype: FelixError }>>): void {
  for (const [name, errorClass] of Object.entries(classes)) {
    const mark = Symbol.for(`felix.${name}`);
    Object.defineProperty(errorClass.prototype, mark, { value: true });
    Object.defineProperty(errorClass, Symbol.hasInstance, {
      value(this: unknown, value: Partial<Record<symbol, true>> | null | undefined): boolean {
        if (this === errorClass) return value?.[mark] === true;
        return Function.prototype[Symbol.hasInstance].call(this, value);
      },
    });
  }
}

brand({ FelixError });
// Any error with `outcomeUnknown` is an `OutcomeUnknownError`, whatever its class.
Object.defineProperty(FelixError.prototype, Symbol.for("felix.OutcomeUnknownError"), {
  get(this: FelixError): boolean {
    return this.outcomeUnknown;
  },
});
