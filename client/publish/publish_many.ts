// Publishes records with mixed routing keys (spec/client.md §5.7). Each key gets its own frame, so
// the broker routes every record correctly even if the client's shard count is stale.

import { routingKey } from "../internal/bytes.ts";
import { resultOfRecord } from "./publish_options.ts";
import type { PublishOptions, PublishResult } from "./publish_options.ts";
import { hasFields, headerPairs } from "./record_blocks.ts";
import type { KeyedRecord } from "./record_blocks.ts";

/** Settings of `publishMany`. */
export type PublishManyOptions = Omit<PublishOptions, "key" | "shard" | "expectedOffset" | "logId">;

/** Sends all frames concurrently with `send`; returns one result per record, in order. */
export async function publishMany(
  records: readonly KeyedRecord[],
  options: PublishManyOptions,
  send: (records: readonly KeyedRecord[], options: PublishOptions) => Promise<PublishResult>,
): Promise<PromiseSettledResult<PublishResult>[]> {
  const operation = "publishMany";
  const shared = { ...options, headers: headerPairs(options.headers, operation) };
  const frames = new Map<string | undefined, { key: Uint8Array | null; places: number[] }>();
  for (const [place, record] of records.entries()) {
    const own = hasFields(record) ? record.key ?? record.subject : undefined;
    const key = routingKey(own ?? options.subject, operation);
    const name = key?.join();
    if (!frames.has(name)) frames.set(name, { key, places: [] });
    frames.get(name)!.places.push(place);
  }
  const results = new Array<Promise<PublishResult>>(records.length);
  for (const { key, places } of frames.values()) {
    const batch = places.map((place) => records[place]!);
    const sent = send(batch, key === null ? shared : { ...shared, key });
    for (const [index, place] of places.entries()) {
      results[place] = sent.then((result) => resultOfRecord(result, index));
    }
  }
  return await Promise.allSettled(results);
}
