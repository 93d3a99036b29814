// Observability: a logger and hooks. Neither can disrupt the client; an exception from a hook is
// logged once and ignored (spec/client.md §16).

import type { FelixError } from "./errors/felix_error.ts";
import type { Offset } from "./types.ts";

/** Structured fields of a log line; the names are stable. */
export type LogFields = Record<string, string | number | bigint | boolean | undefined>;

/** Receives log lines; by default they are discarded. */
export interface FelixLogger {
  /** Diagnostic detail. */
  debug(message: string, fields?: LogFields): void;
  /** Normal events. */
  info(message: string, fields?: LogFields): void;
  /** A problem that the client handled. */
  warn(message: string, fields?: LogFields): void;
  /** A failure in which something was lost. */
  error(message: string, fields?: LogFields): void;
}

/** Whether a client can reach its brokers. */
export interface ClientStatus {
  /**
   * `disconnected` means that the client has no connection, or no token that brokers accept. It
   * keeps retrying while a call, reader or worker needs a connection, and otherwise connects at the
   * next call.
   */
  readonly state: "connected" | "disconnected" | "closed";
  /** The latest reason for `disconnected`. If it is not `retryable`, the client was rejected. */
  readonly error: FelixError | null;
}

/** Callbacks for client events; all are optional and none should throw. */
export interface ClientHooks {
  /** The `state` of `client.status` has changed. */
  onStatus?(status: ClientStatus): void;
  /** A connection was opened and authenticated, which took `ms` milliseconds. */
  onConnect?(info: {
    broker: string;
    role: string;
    features: readonly string[];
    ms: number;
  }): void;
  /** A connection ended. */
  onDisconnect?(info: {
    broker: string;
    role: string;
    code?: number;
    reason?: string;
    error?: FelixError;
  }): void;
  /** A request was redirected to the shard's owner. */
  onRedirect?(info: {
    operation: string;
    resource: string;
    from: string;
    to: string;
    generation: bigint;
  }): void;
  /** A call is tried again after `delayMs`. */
  onRetry?(info: {
    operation: string;
    resource?: string;
    attempt: number;
    delayMs: number;
    error: FelixError;
  }): void;
  /** The broker that received a publish forwarded it to the shard's owner. */
  onForwarded?(info: { resource: string; shard: number; owner: string }): void;
  /** A subscription lost `dropped` records, from offset `from` up to `to`. */
  onDrop?(info: {
    resource: string;
    shard: number;
    dropped: bigint;
    from: Offset;
    to: Offset;
  }): void;
  /** A subscription without offsets was resumed at the tail: records may be missing. */
  onGapPossible?(info: { resource: string; shard: number }): void;
  /** Publishes with ack `none` were on a connection that broke. */
  onUnackedLoss?(info: { broker: string; frames: number; bytes: number }): void;
  /** A subscribed shard moved to another broker. */
  onShardMoved?(info: {
    resource: string;
    shard: number;
    addr: string | null;
    generation: bigint;
  }): void;
  /** The token function passed to `connect` was called. */
  onTokenRefresh?(info: { expiresAt: Date | null; error?: Error }): void;
}

/** Maximum different messages of `warnOnce`, which bounds memory and output. */
const MAX_WARNINGS = 100;

/** Calls hooks and the logger, catching their exceptions. */
export class HookRunner {
  status: ClientStatus = { state: "disconnected", error: null };
  readonly #hooks: ClientHooks;
  readonly #logger: FelixLogger | undefined;
  readonly #client: LogFields;
  readonly #warned = new Set<string>();
  readonly #complained = new Set<string>();

  /** Hook failures go to `logger`; every line includes `clientName` if it is set. */
  constructor(hooks?: ClientHooks, logger?: FelixLogger, clientName?: string) {
    this.#hooks = hooks ?? {};
    this.#logger = logger;
    this.#client = clientName === undefined ? {} : { client: clientName };
  }

  /** Calls one hook if it is set. */
  call<K extends keyof ClientHooks>(
    name: K,
    info: Parameters<NonNullable<ClientHooks[K]>>[0],
  ): void {
    const hook = this.#hooks[name] as ((info: unknown) => void) | undefined;
    if (hook === undefined) return;
    try {
      hook.call(this.#hooks, info);
    } catch (error) {
      if (this.#complained.has(name)) return;
      this.#complained.add(name);
      this.log("warn", `hook ${name} threw`, { reason: String(error) });
    }
  }

  /** Records the status, and reports a change of its state. `closed` is final. */
  setStatus(state: ClientStatus["state"], error: FelixError | null = null): void {
    const before = this.status;
    if (before.state === "closed" || (before.state === state && before.error === error)) return;
    this.status = { state, error };
    if (before.state === state) return;
    this.log(state === "disconnected" ? "warn" : "debug", state, { reason: error?.message });
    this.call("onStatus", this.status);
  }

  /** Logs a warning, or emits a process warning if there is no logger. */
  warn(message: string): void {
    if (this.#logger === undefined) printWarning(message);
    else this.log("warn", message);
  }

  /** Like `warn`, but once for each message. */
  readonly warnOnce = (message: string): void => {
    if (this.#warned.has(message) || this.#warned.size >= MAX_WARNINGS) return;
    this.#warned.add(message);
    this.warn(message);
  };

  /** Writes a log line if there is a logger. */
  log(level: keyof FelixLogger, message: string, fields?: LogFields): void {
    if (this.#logger === undefined) return;
    try {
      this.#logger[level](message, { ...this.#client, ...fields });
    } catch {
      // A logger that throws must not take a connection down with it.
    }
  }
}

/** Emits a process warning about API misuse; used when there is no logger. */
export function printWarning(message: string): void {
  // Use the global instead of an import: the admin client also runs in browsers, which have no
  // `process`.
  const runtime = globalThis as { process?: { emitWarning?(text: string, type: string): void } };
  runtime.process?.emitWarning?.(message, "FelixWarning");
}
