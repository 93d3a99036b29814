// `felix stream read`: prints a durable stream's records, page by page, and exits.

import type { StreamHandle } from "../../stream/stream_handle.ts";
import type { Offset } from "../../types.ts";
import { readPosition, SHARD, SUBJECTS, subjectsOf } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import { parseTime } from "../times.ts";

/** A shard's start offset; `null` if it has no matching records. */
async function startOf(
  call: Call,
  stream: StreamHandle,
  shard: number,
): Promise<Offset | undefined | null> {
  const since = call.flags.text("since");
  if (since !== undefined) return await stream.offsetAt(new Date(since), { shard });
  const from = readPosition(call.flags.text("from") ?? "earliest");
  if (from === "latest") usageError("to read from latest, use felix sub");
  return from === "earliest" ? undefined : from;
}

async function read(call: Call): Promise<void> {
  const { flags } = call;
  const since = flags.text("since");
  const one = flags.count("shard");
  let left = flags.count("count") ?? Infinity;
  if (since !== undefined && flags.text("from") !== undefined) {
    usageError("--since cannot be combined with --from");
  }
  if (since !== undefined && Number.isNaN(parseTime(since))) {
    usageError(`--since is a time like 2026-12-31T18:00:00Z, not ${JSON.stringify(since)}`);
  }
  await using client = await call.connect();
  const stream = client.stream(call.args[0]!);
  const { shards } = await stream.routing();
  const isOffset = typeof readPosition(flags.text("from") ?? "earliest") === "bigint";
  if (isOffset && one === undefined && shards > 1) {
    usageError(`${stream.name} has ${shards} shards: an offset needs --shard`);
  }
  const wanted = one === undefined ? Array.from({ length: shards }, (_, shard) => shard) : [one];
  for (const shard of wanted) {
    let from = await startOf(call, stream, shard);
    while (from !== null && left > 0) {
      const maxRecords = Math.min(left, 10_000);
      const page = await stream.read({
        shard,
        maxRecords,
        subjects: subjectsOf(flags),
        ...(from === undefined ? {} : { from }),
      });
      for (const { offset, payload, time, publisher, subject } of page.records) {
        const label = flags.has("offsets") ? `${shard}:${offset}` : null;
        call.printRecord({ shard, offset, time, publisher, subject }, "payload", payload, label);
      }
      left -= page.records.length;
      // Stop only when the offset does not advance: a page can also be empty because its offsets
      // hold only internal entries, such as a trim marker.
      from = page.next === from ? null : page.next;
    }
  }
}

export const READ_COMMAND: Command = {
  name: "stream read",
  takes: "STREAM",
  summary: "print the records of a durable stream, shard by shard, and exit",
  flags: {
    from: { takes: "POSITION", summary: "earliest (default) or an offset" },
    since: { takes: "TIME", summary: "start at the first record at or after this time" },
    ...SHARD,
    ...SUBJECTS,
    count: { takes: "N", summary: "stop after N" },
    offsets: { summary: "prefix each record with SHARD:OFFSET" },
  },
  examples: [
    "stream read orders --count 10",
    "stream read orders --since 2026-12-31T18:00:00Z --json",
    "stream read orders --shard 0 --from 17 --offsets",
  ],
  run: read,
};
