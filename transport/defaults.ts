// Default connection settings (`spec/wire.md §1.3`). The keep-alive interval must be well below the
// peer's idle timeout, so that an idle connection is not taken for dead.

import type { CommonOptions } from "./transport.ts";

/** Milliseconds between keep-alive packets. */
export const DEFAULT_KEEP_ALIVE_MS = 2000;
/** Milliseconds of silence after which a peer counts as dead. */
export const DEFAULT_IDLE_TIMEOUT_MS = 6000;
/** Concurrent streams that a peer may open, per kind. */
export const DEFAULT_MAX_STREAMS = 1024;
/** Milliseconds that a handshake may take. */
export const DEFAULT_HANDSHAKE_TIMEOUT_MS = 5000;

/** Maximum delay of a runtime timer; a larger one fires immediately. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** Clamps `ms` to a timer's maximum, about 24 days. */
export function timerMs(ms: number): number {
  return Math.min(ms, LONGEST_TIMER_MS);
}

/** `CommonOptions` with defaults applied. Each engine handles flow-control windows itself. */
export interface ConnectionSettings {
  readonly alpn: readonly string[];
  readonly keepAliveMs: number;
  readonly idleTimeoutMs: number;
  readonly maxBidirectionalStreams: number;
  readonly maxUnidirectionalStreams: number;
}

/**
 * Fills in defaults. A keep-alive interval that is 0, or at least half the idle timeout, is
 * replaced by a third of the idle timeout.
 */
export function connectionSettings(options: CommonOptions): ConnectionSettings {
  const idleTimeoutMs = options.idleTimeoutMs ?? DEFAULT_IDLE_TIMEOUT_MS;
  const asked = options.keepAliveMs ?? DEFAULT_KEEP_ALIVE_MS;
  const sensible = asked > 0 && asked * 2 < idleTimeoutMs;
  return {
    alpn: options.alpn ?? [],
    keepAliveMs: sensible ? asked : Math.max(1, Math.floor(idleTimeoutMs / 3)),
    idleTimeoutMs,
    maxBidirectionalStreams: options.maxBidirectionalStreams ?? DEFAULT_MAX_STREAMS,
    maxUnidirectionalStreams: options.maxUnidirectionalStreams ?? DEFAULT_MAX_STREAMS,
  };
}
