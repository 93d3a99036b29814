// `felix stream commit` writes an event together with changes to keyed state; `felix stream state`
// reads that state.

import { NotFoundError } from "@felix/client";
import { EXPECT, KEY_OR_SHARD, pairsOf, shardChoiceOf } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";

async function commit(call: Call): Promise<void> {
  const [stream, event] = call.args as [string, string];
  const { flags } = call;
  const changes = new Map<string, string | null>(pairsOf(flags, "put"));
  for (const name of new Set(flags.all("delete"))) {
    if (changes.has(name)) usageError(`${JSON.stringify(name)} is in --put and in --delete`);
    changes.set(name, null);
  }
  const expected = flags.count("expect");
  const options = {
    ...shardChoiceOf(flags),
    changes,
    ...(expected === undefined ? {} : { expectedOffset: BigInt(expected) }),
  };
  await using client = await call.connect();
  const { shard, offset } = await client.stream(stream).commit(event, options);
  call.printLine({ shard, offset }, `${offset}`);
}

async function state(call: Call): Promise<void> {
  const [stream, name] = call.args as [string, string];
  const options = shardChoiceOf(call.flags);
  await using client = await call.connect();
  const handle = client.stream(stream);
  if (options.key === undefined && options.shard === undefined) {
    const { shards } = await handle.routing();
    const advice = "give the --key or --shard of the commit";
    if (shards > 1) usageError(`${stream} has ${shards} shards: ${advice}`);
  }
  const { value, version, asOf } = await handle.state(name, options);
  if (value === null) {
    throw new NotFoundError({ message: `${stream} has no value ${name}`, operation: "state" });
  }
  call.printRecord({ name, version, as_of: asOf }, "value", value, null);
}

export const COMMIT_COMMANDS: readonly Command[] = [
  {
    name: "stream commit",
    takes: "STREAM EVENT",
    summary: "atomically write an event and state changes",
    flags: {
      ...KEY_OR_SHARD,
      put: { takes: "NAME=VALUE", summary: "a value to write; may be repeated" },
      delete: { takes: "NAME", summary: "a value to remove; may be repeated" },
      ...EXPECT,
    },
    examples: ["stream commit orders paid --key order-7 --put order-7=paid --delete cart-7"],
    run: commit,
  },
  {
    name: "stream state",
    takes: "STREAM NAME",
    summary: "print a value that a commit wrote",
    flags: KEY_OR_SHARD,
    examples: ["stream state orders order-7 --key order-7"],
    run: state,
  },
];
