// What the backup commands work on. Tests replace all of it.

import type { Call } from "../call.ts";
import { Site } from "./site.ts";
import { LOCAL_VOLUME } from "./volume.ts";
import type { Volume } from "./volume.ts";

/** The clocks of the command's machine. */
export interface Clock {
  nowMs(): number;
  monotonicMs(): number;
  /** Waits for `ms`, or until `signal` is aborted. Never rejects. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

export interface World {
  readonly volume: Volume;
  readonly clock: Clock;
  /** Connects. `timeoutMs` replaces the default of `--timeout-ms`. */
  open(call: Call, timeoutMs?: number): Promise<Site>;
}

export const REAL_WORLD: World = {
  volume: LOCAL_VOLUME,
  clock: { nowMs: () => Date.now(), monotonicMs: () => performance.now(), sleep },
  open: Site.open,
};

function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal?.addEventListener("abort", end);
  });
}
