// A process that competes for one lock per variant until its standard input ends, and prints each
// hold as a JSON line. Times are from the wall clock, which all processes of a machine share.

import { connect, type ConnectOptions, type LockContext } from "@felix/client";
import type { VersionedCache } from "@felix/client/internal";
import { FelixError } from "@felix/client/errors";
import { Random } from "../../simulation/random.ts";
import { sleep } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { CACHE } from "../campaign/ground.ts";

export const LEASE_MS = 2000;
/** The real lock, and mutants that each break one rule. */
export const VARIANTS = ["real", "overwrites", "ignores-loss", "counts-fences"] as const;
export type Variant = typeof VARIANTS[number];

/** One call of `withLock` that ran its function. */
export interface Hold {
  readonly variant: Variant;
  readonly fence: number;
  readonly leaseMs: number;
  readonly calledMs: number;
  readonly enteredMs: number;
  /** The last time at which the signal had not fired; `calledMs` if it had fired on entry. */
  readonly seenMs: number;
  /** Absent from the line that is printed on entry. */
  readonly settledMs?: number;
  readonly isLost?: boolean;
}

/** Makes a handle take a lock whether or not it is free. */
function overwrite(cache: VersionedCache): void {
  const put = cache.putVersioned.bind(cache);
  cache.putVersioned = async (key, value, _, options) =>
    await put(key, value, (await cache.entry(key))?.version ?? "absent", options);
}

async function compete(variant: Variant, options: ConnectOptions, seed: number, stop: AbortSignal) {
  await using client = await connect(options);
  const cache = client.cache(CACHE);
  if (variant === "overwrites") overwrite(cache as VersionedCache);
  const random = new Random(seed);
  for (let count = 0; !stop.aborted; count++) {
    const calledMs = Date.now();
    let hold = null as Hold | null;
    const work = async (lock: LockContext) => {
      const fence = variant === "counts-fences" ? count : Number(lock.fence);
      const enteredMs = Date.now();
      hold = { variant, fence, leaseMs: LEASE_MS, calledMs, enteredMs, seenMs: calledMs };
      print(JSON.stringify(hold));
      // A few holds outlast a lease, and so depend on renewals.
      for (let steps = random.chance(0.02) ? 250 : random.between(1, 8); steps > 0; steps--) {
        const seenMs = Date.now();
        if (variant !== "ignores-loss" && lock.signal.aborted) return;
        hold = { ...hold, seenMs };
        await sleep(10);
      }
    };
    // Some callers give up, perhaps while their put is in flight.
    const timeoutMs = random.chance(0.2) ? random.between(1, 20) : 10_000;
    let isLost = false;
    try {
      await cache.withLock(variant, work, { leaseMs: LEASE_MS, timeoutMs });
    } catch (error) {
      if (!(error instanceof FelixError)) throw error;
      isLost = error.code === "lock_lost";
    }
    if (hold !== null) print(JSON.stringify({ ...hold, settledMs: Date.now(), isLost }));
    await sleep(random.between(0, variant === "real" ? 60 : 300));
  }
}

if (import.meta.main) {
  const { options, seed } = JSON.parse(Deno.env.get("HOLDER")!);
  const stop = new AbortController();
  await Promise.all([
    new Response(Deno.stdin.readable).text().then(() => stop.abort()),
    ...VARIANTS.map((variant) => compete(variant, options, seed, stop.signal)),
  ]);
}
