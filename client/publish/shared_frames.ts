// Decides which keys of a `publishMany` share a frame (spec/client.md §5.7). Rule: keys share one
// only if no broker can refuse one of them and accept another, so a key never fails for another's
// sake.

import { DENO_FEATURE_MIXED_KEYS } from "@felix/wire/internal";
import type { BrokerSet } from "../connection/broker_set.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { isBytes } from "../internal/realm.ts";
import type { AckMode } from "../types.ts";
import type { PublishScope } from "./publish_call.ts";
import type { PublishOptions } from "./publish_options.ts";
import { hasFields, type KeyedRecord, type RecordFields } from "./record_blocks.ts";

/** The most bytes of a frame with several keys. A larger one would save little. */
const MAX_SHARED_BYTES = 64 * 1024;
/** What a record adds to a frame besides its payload, with room for a usual trace context. */
const RECORD_BYTES = 128;

/** The records of one routing key, as their places in the call. */
export interface KeyRecords {
  readonly key: Uint8Array | null;
  readonly places: number[];
}

/** The stream, and the most bytes of a frame with several keys. */
export interface Sharing {
  readonly scope: Pick<PublishScope, "route" | "begun" | "settled">;
  readonly maxBytes: number;
}

/** The most bytes of a frame with several keys; 0 if each key of the call needs its own frame. */
export function sharedFrameBytes(
  { core, brokers }: { readonly core: ClientCore; readonly brokers: BrokerSet },
  options: PublishOptions,
  ack: AckMode,
): number {
  const { privateFeatures = 0, maxFrameBytes = Infinity } = brokers.entry.negotiated ?? {};
  // Only a refusal shows that the shard count, by which the keys were grouped, is stale.
  const isChecked = ack !== "none" && (privateFeatures & DENO_FEATURE_MIXED_KEYS) !== 0;
  const isPlain = options.dedupeMs === undefined && options.delayMs === undefined &&
    !hasBlock(options);
  if (!isChecked || !isPlain) return 0;
  return Math.min(MAX_SHARED_BYTES, core.settings.maxFrameBytes / 2, maxFrameBytes / 2);
}

/** The keys of each frame. Within a shard, the frames and their keys keep the order of `keys`. */
export function framesOf(
  records: readonly KeyedRecord[],
  keys: Iterable<KeyRecords>,
  { scope: { route }, maxBytes }: Sharing,
): KeyRecords[][] {
  const frames: KeyRecords[][] = [];
  /** By shard, the frame that may take more keys. */
  const open = new Map<number, { readonly keys: KeyRecords[]; bytes: number }>();
  for (const each of keys) {
    const shard = each.key === null ? null : route.shardOf(each.key);
    const bytes = each.places.reduce((sum, place) => sum + sharedBytes(records[place]!), 0);
    if (shard === null || bytes > maxBytes) {
      open.clear();
      frames.push([each]);
      continue;
    }
    let frame = open.get(shard);
    if (frame === undefined || frame.bytes + bytes > maxBytes) {
      frame = { keys: [], bytes: 0 };
      open.set(shard, frame);
      frames.push(frame.keys);
    }
    frame.keys.push(each);
    frame.bytes += bytes;
  }
  return frames;
}

/** A bound on a record's size; `Infinity` if it could be refused for what it contains. */
function sharedBytes(record: KeyedRecord): number {
  if (!hasFields(record) || hasBlock(record)) return Infinity;
  const { payload } = record;
  if (typeof payload === "string") return RECORD_BYTES + 3 * payload.length;
  return isBytes(payload) ? RECORD_BYTES + payload.length : Infinity;
}

/** A token may lack the permission for a subject, and a stream may store no headers. */
function hasBlock({ subject, recordKey, headers }: RecordFields): boolean {
  return subject !== undefined || recordKey !== undefined || headers !== undefined;
}
