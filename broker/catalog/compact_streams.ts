// The sizes of compact streams, which keep every record and so grow without limit. Metrics and
// heartbeats report them (spec/controlplane.md §7.9).

import type { Catalog } from "./catalog.ts";

/** The bytes in the shards of one compact stream that a broker leads. */
export interface CompactStream {
  /** `tenant/namespace/name`. */
  readonly stream: string;
  readonly bytes: number;
}

/** Smaller parts are left out. With 1,024 shards they could hide at most 1 GiB. */
const MIN_BYTES = 1024 * 1024;
const MAX_STREAMS = 32;

/** The largest compact streams on this broker, the largest first. */
export function compactStreams(catalog: Pick<Catalog, "streams" | "shards">): CompactStream[] {
  const found: CompactStream[] = [];
  for (const { definition, shards } of catalog.streams.list()) {
    if (!shards.some(({ active }) => active)) continue;
    const { tenant, namespace, stream: name } = definition;
    if (!catalog.shards.policyOf({ tenant, namespace, name }).isCompact) continue;
    const bytes = shards.reduce(
      (sum, { active, log }) => sum + ((active && log?.storedBytes) || 0),
      0,
    );
    if (bytes >= MIN_BYTES) found.push({ stream: `${tenant}/${namespace}/${name}`, bytes });
  }
  return found.sort((one, other) => other.bytes - one.bytes).slice(0, MAX_STREAMS);
}
