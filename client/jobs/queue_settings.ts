// A queue's settings, divided among its shards and put together again. Rule: the shares of a limit
// add up to it, so it is never exceeded, and underused when the load is uneven.

import type { GroupLimits } from "@felix/wire";
import { didYouMean } from "../nearest.ts";
import { refuse, whole } from "./job_content.ts";
import type { QueueSettings } from "./queue_types.ts";

const OPERATION = "queue.configure";

/** What one of `width` shards is told. @throws {InvalidArgumentError} */
export function limitsOf(
  settings: Partial<QueueSettings>,
  shard: number,
  width: number,
): GroupLimits {
  const {
    concurrency,
    keyConcurrency,
    rate,
    attempts,
    resultTtlMs,
    claims,
    keep,
    paused,
    ...rest
  } = settings;
  // A misspelled limit must not pass for one that is enforced.
  for (const name in rest) {
    refuse(`unknown setting ${name}${didYouMean(name, Object.keys(settingsOf([{}])))}`, OPERATION);
  }
  if (![undefined, "leader", "durable"].includes(claims)) {
    refuse("claims is leader or durable", OPERATION);
  }
  const count = (value: number | null, name: string, most = 2 ** 32 - 1): number =>
    value === null ? 0 : whole(value, name, 1, most, OPERATION);
  const share = (value: number | null, name: string): number => {
    const total = count(value, name);
    if (total > 0 && total < width) {
      refuse(`${name} is divided among ${width} shards, so it must be at least that`, OPERATION);
    }
    return Math.floor((total + shard) / width);
  };
  return {
    ...paused !== undefined && { paused: Boolean(paused) },
    ...keep !== undefined && { keep: Boolean(keep) },
    ...claims !== undefined && { claims },
    ...attempts !== undefined && { attempts: count(attempts, "attempts", 0xffff) },
    ...concurrency !== undefined && { concurrency: share(concurrency, "concurrency") },
    ...keyConcurrency !== undefined && { key_concurrency: count(keyConcurrency, "keyConcurrency") },
    ...resultTtlMs !== undefined && { result_ttl_ms: count(resultTtlMs, "resultTtlMs") },
    ...rate !== undefined && {
      rate_max: share(rate && rate.max, "rate.max"),
      rate_per_ms: count(rate && rate.perMs, "rate.perMs"),
    },
  };
}

/** The settings that the shards have together. */
export function settingsOf(shards: readonly GroupLimits[]): QueueSettings {
  const { key_concurrency, rate_per_ms: perMs, attempts, result_ttl_ms, claims } = shards[0]!;
  const total = (name: "concurrency" | "rate_max"): number | null =>
    shards.reduce((sum, limits) => sum + (limits[name] ?? NaN), 0) || null;
  const [concurrency, max] = [total("concurrency"), total("rate_max")];
  return {
    concurrency,
    keyConcurrency: key_concurrency ?? null,
    rate: max === null ? null : { max, perMs: perMs! },
    attempts: attempts ?? null,
    resultTtlMs: result_ttl_ms ?? null,
    claims: concurrency ?? key_concurrency ?? max ? "durable" : claims ?? "leader",
    keep: shards.some(({ keep }) => keep),
    paused: shards.some(({ paused }) => paused),
  };
}
