// `felix group poll`, `ack`, `nack`, `extend` and `dead-letters`: manual queue operations. A claim
// outlives the command that made it: a record that `poll` prints is settled by a later command, or
// redelivered when its claim expires.

import type { ClaimControl } from "@felix/client";
import { readClaim, SHARD, shardsOf, YES } from "../arguments.ts";
import type { ClaimReference } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";

async function poll(call: Call): Promise<void> {
  const [stream, name] = call.args as [string, string];
  const { flags } = call;
  const consumer = flags.text("consumer");
  const maxRecords = flags.count("max") ?? 1;
  const visibilityMs = flags.count("for-ms") ?? 0;
  const reclaim = flags.has("reclaim");
  if (reclaim && consumer === undefined) usageError("--reclaim needs --consumer");
  await using client = await call.connect();
  const options = { ...shardsOf(flags), ...(consumer === undefined ? {} : { consumer }) };
  const waitMs = flags.count("wait-ms") ?? 0;
  const group = client.group(stream, name, options);
  for (const claim of await group.poll({ maxRecords, waitMs, visibilityMs, reclaim })) {
    const { shard, offset, attempts, payload } = claim;
    const label = `${shard}:${offset}:${attempts}`;
    call.printRecord({ claim: label, shard, offset, attempts }, "payload", payload, label);
  }
}

/**
 * Maps the `done` field of the `--json` output, whose values scripts rely on, to the word that the
 * text output prints.
 */
const SHOWN_AS: Readonly<Record<string, string>> = {
  "given back": "nacked",
  "set aside": "dead-lettered",
  "handed out again": "redriven",
  "forgotten": "discarded",
};

/** Applies `settle` to each claim on the command line, in order. */
async function each(
  call: Call,
  done: string,
  settle: (claim: ClaimControl, reference: ClaimReference) => Promise<object | void>,
): Promise<void> {
  const [stream, name, ...claims] = call.args as [string, string, ...string[]];
  const references = claims.map(readClaim);
  await using client = await call.connect();
  const group = client.group(stream, name);
  for (const reference of references) {
    const { shard, offset } = reference;
    const more = await settle(group.claimed(reference), reference);
    call.print({ shard, offset, done, ...more }, `${SHOWN_AS[done] ?? done} ${shard}:${offset}\n`);
  }
}

function nack(call: Call): Promise<void> {
  const delayMs = call.flags.count("delay-ms") ?? 0;
  return each(call, "given back", (claim) => claim.nack({ delayMs }));
}

function extend(call: Call): Promise<void> {
  const forMs = call.flags.count("for-ms") ?? 30_000;
  const unnamed = call.args.slice(2).find((text) => readClaim(text).attempts === 0);
  if (unnamed !== undefined) usageError(`extend needs the attempts too: ${unnamed}:ATTEMPTS`);
  return each(call, "extended", async (claim) => ({ for_ms: await claim.extend(forMs) }));
}

async function listDeadLetters(call: Call): Promise<void> {
  const [stream, name] = call.args as [string, string];
  await using client = await call.connect();
  const records = await client.group(stream, name, shardsOf(call.flags)).deadLetters();
  const lines = records.map(({ shard, offset }) => `${shard}:${offset}\n`);
  call.print({ dead_letters: records }, lines.join(""));
}

async function showDeadLetters(call: Call): Promise<void> {
  const [stream, name] = call.args as [string, string];
  await using client = await call.connect();
  const letters = client.group(stream, name, shardsOf(call.flags)).readDeadLetters();
  for await (const { shard, offset, attempts, reason, payload } of letters) {
    const label = `${shard}:${offset}:${attempts} (${reason ?? "no reason recorded"})`;
    call.printRecord({ shard, offset, attempts, reason }, "payload", payload, label);
  }
}

/** Redrives or discards each dead letter on the command line. */
async function eachDeadLetter(
  call: Call,
  done: string,
  verb: "redrive" | "discard",
): Promise<void> {
  const [stream, name, ...letters] = call.args as [string, string, ...string[]];
  const references = letters.map(readClaim);
  if (verb === "discard") {
    await call.confirmInNamespace(`Discard ${letters.join(", ")} of ${name} permanently?`);
  }
  await using client = await call.connect();
  for (const { shard, offset } of references) {
    await client.group(stream, name)[verb]({ shard, offset });
    call.print({ shard, offset, done }, `${SHOWN_AS[done] ?? done} ${shard}:${offset}\n`);
  }
}

export const GROUP_CLAIM_COMMANDS: readonly Command[] = [
  {
    name: "group poll",
    takes: "STREAM GROUP",
    summary: "claim records: SHARD:OFFSET:ATTEMPTS and payload",
    flags: {
      max: { takes: "N", summary: "maximum number of records; default 1" },
      "wait-ms": { takes: "MS", summary: "wait this long for a record" },
      "for-ms": { takes: "MS", summary: "visibility timeout of the claims" },
      consumer: { takes: "NAME", summary: "name of this member of the group" },
      reclaim: { summary: "first return the records that this consumer has already claimed" },
      ...SHARD,
    },
    examples: ["group poll events billing --max 10 --wait-ms 5000"],
    run: poll,
  },
  {
    name: "group ack",
    takes: "STREAM GROUP CLAIM...",
    summary: "acknowledge claimed records",
    examples: ["group ack events billing 0:17", "group ack events billing 0:17:1 0:18:1"],
    run: (call) => each(call, "acked", (claim) => claim.ack()),
  },
  {
    name: "group nack",
    takes: "STREAM GROUP CLAIM...",
    summary: "release claimed records for redelivery",
    flags: { "delay-ms": { takes: "MS", summary: "delay the redelivery by this time" } },
    examples: ["group nack events billing 0:17:1 --delay-ms 60000"],
    run: nack,
  },
  {
    name: "group extend",
    takes: "STREAM GROUP CLAIM...",
    summary: "extend the visibility timeout of claims, counted from now",
    flags: { "for-ms": { takes: "MS", summary: "visibility timeout of the claims" } },
    examples: ["group extend events billing 0:17:1 --for-ms 600000"],
    run: extend,
  },
  {
    name: "group dead-letters list",
    aliases: ["group dead-letters ls"],
    takes: "STREAM GROUP",
    summary: "list dead letters",
    flags: SHARD,
    examples: ["group dead-letters list events billing"],
    run: listDeadLetters,
  },
  {
    name: "group dead-letters show",
    takes: "STREAM GROUP",
    summary: "show dead letters with attempts, reason and payload",
    flags: SHARD,
    examples: ["group dead-letters show events billing"],
    run: showDeadLetters,
  },
  {
    name: "group dead-letters create",
    aliases: ["group dead-letters add"],
    takes: "STREAM GROUP CLAIM...",
    summary: "dead-letter claimed records",
    flags: { reason: { takes: "TEXT", summary: "reason to store with each record" } },
    examples: ["group dead-letters create events billing 0:17"],
    run: (call) =>
      each(call, "set aside", (claim) => claim.deadLetter({ reason: call.flags.text("reason") })),
  },
  {
    name: "group dead-letters redrive",
    takes: "STREAM GROUP CLAIM...",
    summary: "redeliver dead letters",
    examples: ["group dead-letters redrive events billing 0:17"],
    run: (call) => eachDeadLetter(call, "handed out again", "redrive"),
  },
  {
    name: "group dead-letters delete",
    aliases: ["group dead-letters discard"],
    takes: "STREAM GROUP CLAIM...",
    summary: "discard dead letters",
    flags: YES,
    examples: ["group dead-letters delete events billing 0:17 --yes"],
    run: (call) => eachDeadLetter(call, "forgotten", "discard"),
  },
];
