// When to send the next heartbeat (spec/controlplane.md §11.1). Rules: a failure is retried well
// within the lease; jitter spreads brokers that started together.

import { backoffMs } from "../replication/mod.ts";
import { usableLeaseMs } from "./lease.ts";

const LONGEST_RETRY_MS = 30_000;

/** The heartbeat interval and expiry timeout from the control plane's last response. */
export interface HeartbeatTimes {
  readonly heartbeatIntervalMs: number;
  readonly expiryTimeoutMs: number;
}

/**
 * Milliseconds until the next heartbeat after `failures` consecutive failures. `chance` is a random
 * number from 0 to 1, for jitter.
 */
export function heartbeatDelayMs(times: HeartbeatTimes, failures: number, chance: number): number {
  const { heartbeatIntervalMs, expiryTimeoutMs } = times;
  const ceilingMs = Math.min(LONGEST_RETRY_MS, usableLeaseMs(expiryTimeoutMs) / 5);
  const delayMs = failures === 0
    ? heartbeatIntervalMs
    : backoffMs(heartbeatIntervalMs, ceilingMs, failures - 1);
  return delayMs * (1 + 0.2 * chance);
}

/** Timeout of a heartbeat request, in milliseconds. */
export function heartbeatTimeoutMs(expiryTimeoutMs: number): number {
  return usableLeaseMs(expiryTimeoutMs) / 4;
}
