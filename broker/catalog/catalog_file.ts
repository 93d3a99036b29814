// The list that a catalog follows, whether a file or the control plane gave it.

import type { RetentionPolicy } from "@felix/storage";
import type { CacheDefinition, StreamDefinition } from "../core/mod.ts";

/** A stream as a catalog file lists it. */
export interface ListedStream extends StreamDefinition {
  /** What is kept of a durable stream's shard; a bound that is absent is the broker's own. */
  readonly retention?: RetentionPolicy;
}

/** What a catalog file lists. */
export interface CatalogFile {
  readonly tenants: readonly string[];
  readonly streams: readonly ListedStream[];
  readonly caches: readonly CacheDefinition[];
  /** The streams and caches take the place of these alone; absent: of all that there are. */
  readonly replaces?: Pick<CatalogFile, "streams" | "caches">;
  /** Deleted since the list before, for good: what is on disk of them goes too. */
  readonly deleted?: readonly (StreamDefinition | CacheDefinition)[];
  /** The file says nothing at all, not even that there is nothing. */
  readonly isBlank?: true;
}

/** A catalog file that cannot be used; the message is one line and names the place. */
export class CatalogError extends Error {
  override readonly name = "CatalogError";
  /** Stable code of this class. */
  readonly code = "bad_catalog";
}

/** From the names that files and the control plane have for it (spec/controlplane.md §3). */
export function retentionPolicy(
  { max_age_seconds, max_size_bytes }: Record<"max_age_seconds" | "max_size_bytes", number | null>,
): RetentionPolicy {
  return {
    ...(max_size_bytes === null ? {} : { maxBytes: max_size_bytes }),
    ...(max_age_seconds === null ? {} : { maxAgeMicros: max_age_seconds * 1_000_000 }),
  };
}
