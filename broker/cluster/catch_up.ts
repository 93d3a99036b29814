// Delays a starting broker's readiness until its replicas are in sync (spec/operations.md §12), so
// that a rolling restart does not stop the next broker too early. The wait is always bounded.

import type { Logger } from "@felix/service";
import { type ControlPlane, ControlPlaneError } from "./control_plane/control_plane_client.ts";

const POLL_MS = 2000;

export interface CatchUpOptions {
  readonly node: string;
  readonly controlPlane: Pick<ControlPlane, "ask">;
  readonly maxWaitMs: number;
  readonly log: Pick<Logger, "info" | "warn">;
  readonly nowMs: () => number;
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

/** Resolves when no replica of `node` is behind, after `maxWaitMs`, or when `signal` aborts. */
export async function awaitCatchUp(options: CatchUpOptions, signal: AbortSignal): Promise<void> {
  const { node, controlPlane, maxWaitMs, log, nowMs, sleep } = options;
  const path = `/v1/placement/behind?node=${encodeURIComponent(node)}`;
  const deadlineMs = nowMs() + maxWaitMs;
  let reason = "no response from the control plane yet";
  while (nowMs() < deadlineMs) {
    // Wait before the first poll too: the shard leaders' last reports may describe this broker
    // before its restart.
    await sleep(Math.min(POLL_MS, deadlineMs - nowMs()), signal);
    if (signal.aborted) return;
    try {
      const request = { timeoutMs: POLL_MS, signal };
      const { shards } = await controlPlane.ask<{ shards: number }>("GET", path, request);
      if (shards === 0) return log.info("replicas are in sync");
      reason = `${shards} replicas are behind`;
    } catch (error) {
      if (!(error instanceof ControlPlaneError)) throw error;
      reason = error.message;
    }
  }
  log.warn("ready although replicas may be behind", {
    reason,
    setting: "FELIX_READINESS_CATCH_UP_MS",
    code: "catch_up_incomplete",
  });
}
