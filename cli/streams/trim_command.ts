// `felix stream trim`. A trim request must state the shard's next offset; without `--expect`, the
// command takes that offset from the broker's mismatch error and retries.

import { OffsetMismatchError } from "@felix/client";
import { EXPECT, SHARD, YES } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";

/** Maximum attempts while concurrent writes move the shard's tail. */
const MAX_TRIES = 10;

async function trim(call: Call): Promise<void> {
  const [name, digits] = call.args as [string, string];
  const { flags } = call;
  if (!/^\d+$/.test(digits)) usageError(`BEFORE is an offset, not ${JSON.stringify(digits)}`);
  const before = BigInt(digits);
  const shard = flags.count("shard") ?? 0;
  const note = flags.text("note");
  const options = { shard, ...(note === undefined ? {} : { headers: note }) };
  await call.confirmInNamespace(
    `Remove the records of ${name} before ${shard}:${before} permanently?`,
  );
  await using client = await call.connect();
  const stream = client.stream(name);
  const { shards } = await stream.routing();
  if (shards > 1 && !flags.has("shard")) {
    usageError(`${name} has ${shards} shards: an offset needs --shard`);
  }
  let expectedOffset = BigInt(flags.count("expect") ?? before);
  for (let left = flags.has("expect") ? 1 : MAX_TRIES;;) {
    try {
      const { offset, oldest } = await stream.trim(before, { ...options, expectedOffset });
      return call.printLine({ shard, offset, oldest }, `${name} begins at ${shard}:${oldest}`);
    } catch (error) {
      if (!(error instanceof OffsetMismatchError) || --left === 0) throw error;
      expectedOffset = error.tail;
    }
  }
}

export const TRIM_COMMAND: Command = {
  name: "stream trim",
  takes: "STREAM BEFORE",
  summary: "remove the records of a shard below an offset",
  flags: {
    ...SHARD,
    ...EXPECT,
    note: { takes: "TEXT", summary: "note for readers that request a removed record" },
    ...YES,
  },
  examples: ["stream trim orders 1000 --shard 0 --note snapshot-17 --yes"],
  run: trim,
};
