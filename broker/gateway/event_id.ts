// The id of a server-sent event (spec/http.md §5.1): the next offset of each shard, and the logs
// that they belong to. Rule: an id without logs stays valid.

import type { StreamCheckpoint } from "@felix/client";
import { Problem } from "./problem.ts";

/** Matches an event's id. */
export const EVENT_ID = /\d{1,15}(?:\.\d{1,15})*(?:-\d[\d._]*)?(?:~partial)?/;
/** Ends the position of a page that asked for all records and may lack some. */
export const PARTIAL = "~partial";

/** The id for a checkpoint of `shards` shards; `null` for a stream without offsets. */
export function eventIdOf(
  { next, logIds = {} }: StreamCheckpoint,
  shards: number,
): string | null {
  const offsets = Object.values(next);
  const logs = Object.values(logIds);
  if (offsets.length !== shards) return null;
  const id = offsets.join(".");
  if (logs.length !== shards) return id;
  // Every event repeats its id, so omit the long first part that the shards' log ids share.
  const shared = firstPartOf(logs[0]!);
  const short = (log: string, at: number) =>
    at > 0 && firstPartOf(log) === shared ? log.slice(shared.length) : log;
  return `${id}-${logs.map(short).join("_")}`;
}

/** The checkpoint of these shards that an id stands for. @throws {Problem} */
export function checkpointOf(
  id: string,
  stream: string,
  shards: readonly number[],
): StreamCheckpoint {
  const [offsetsText, logsText] = id.replace(PARTIAL, "").split("-");
  const offsets = offsetsText!.split(".");
  const logs = logsText?.split("_");
  for (const { length } of [offsets, logs ?? offsets]) {
    if (length === shards.length) continue;
    const message = `the position is for ${length} shards, and the request for ${shards.length}`;
    throw new Problem(409, "stale_position", message);
  }
  const byShard = (values: readonly string[]) =>
    Object.fromEntries(values.map((value, at) => [shards[at]!, value]));
  const whole = (log: string) => firstPartOf(log) === "" ? firstPartOf(logs![0]!) + log : log;
  return { v: 1, stream, next: byShard(offsets), ...logs && { logIds: byShard(logs.map(whole)) } };
}

function firstPartOf(logId: string): string {
  return logId.split(".", 1)[0]!;
}
