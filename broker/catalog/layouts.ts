// Refuses a durable stream or cache whose shard count or routing differs from that of its stored
// records, if some would be looked for in the wrong shard or in none (spec/storage.md §5.9). A
// cluster needs none of this: its control plane never changes either.

import type { LogRecord, LogStore, ShardLayout } from "@felix/storage";
import type { CacheDefinition, StreamDefinition } from "../core/mod.ts";
import { isKeyedRecord, isKeyedTimer } from "../core/mod.ts";
import { LOGS_ON_DISK, shardKeysOf } from "./shard_keys.ts";

/**
 * Records the layout of a definition whose logs are about to be opened. Resolves to why it is
 * refused, or `null`. @throws {StorageError}
 */
export async function claimLayout(
  store: LogStore,
  definition: StreamDefinition | CacheDefinition,
): Promise<string | null> {
  const isStream = "stream" in definition;
  const wanted = { shards: definition.shards, routing: isStream ? definition.routing : undefined };
  const kinds = LOGS_ON_DISK[isStream ? "stream" : "cache"];
  const layout = store.layoutOf(kinds, shardKeysOf(definition)[0]!);
  const stored = await layout.claim(wanted);
  if (stored === null) return null;
  const isKeyed = (record: LogRecord, log: number): boolean =>
    kinds[log] === "streams" ? isKeyedRecord(record) : isKeyedTimer(record);
  if (isStream && !await layout.hides(stored, wanted, isKeyed)) {
    await layout.record(wanted);
    return null;
  }
  // Another worker may have accepted the layout, and served it, while this one was reading.
  if (isStream && await layout.claim(wanted) === null) return null;
  return `its data was written with ${textOf(stored)}, but it is now defined with ` +
    `${textOf(wanted)}, which would hide data. Define it as before; for other shards, copy the ` +
    "data to a new name, or stop the broker and delete its shard directories";
}

function textOf({ shards, routing }: ShardLayout): string {
  return `\`shards: ${shards}${routing === undefined ? "" : `, routing: ${routing}`}\``;
}
