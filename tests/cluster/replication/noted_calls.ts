// Helpers for recording a history: failed calls, received events and final logs.

import type { FelixClient } from "@felix/client";
import { FelixError, TimeoutError } from "@felix/client/errors";
import type { SeenRecord } from "../../history/entry.ts";
import type { Recorder } from "../../history/recorder.ts";

/** Timeout after which a log is assumed to hold no more records, even acknowledged ones. */
const SILENCE_MS = 20_000;

/** A write definitely failed only if the broker reports that (spec/cluster-tests.md §4.2). */
export function classify(error: unknown): "fail" | "unknown" {
  if (!(error instanceof FelixError)) throw error;
  const saysNothingWritten = ["retry", "retry_after", "redirect"].includes(error.retry ?? "");
  return saysNothingWritten ? "fail" : "unknown";
}

/** Converts a received event to a history record. */
export function seenIn(event: {
  readonly offset: bigint | null;
  readonly skippedBefore: bigint;
  text(): string;
}): SeenRecord {
  const { offset, skippedBefore } = event;
  return { offset: Number(offset), value: event.text(), skippedBefore: Number(skippedBefore) };
}

/** Reads a shard up to offset `end`, inclusive, into the test history; returns the record count. */
export async function noteFinalLog(
  client: FelixClient,
  recorder: Recorder,
  place: { readonly object: string; readonly shard: number },
  end: number,
): Promise<number> {
  recorder.note({ kind: "log", ...place, base: 0, end: end + 1 });
  const start = { start: "earliest", shard: place.shard } as const;
  await using subscription = await client.stream(place.object).subscribe(start);
  let records = 0;
  for (let last = -1; last < end; records++) {
    const event = await subscription.next({ timeoutMs: SILENCE_MS }).catch(endOfLog);
    if (event === null) break;
    recorder.note({ kind: "record", ...place, ...seenIn(event) });
    last = Number(event.offset);
  }
  return records;
}

function endOfLog(error: unknown): null {
  if (error instanceof TimeoutError) return null;
  throw error;
}
