// `felix shard show`: every broker's view of a shard, without the control plane. An unresponsive
// broker is reported as a row; the command fails only if none responds.

import type { FelixClient, InspectedShard, InspectedSubscription } from "@felix/client";
import { readShard } from "./admin/shard_commands.ts";
import type { Call } from "./call.ts";
import type { Command } from "./command.ts";
import { duration, table } from "./output/text.ts";

/** Timeout per broker when several are queried. */
const ANSWER_MS = 10_000;

interface Seen extends InspectedShard {
  readonly subscriptions: readonly InspectedSubscription[];
}

async function ask(client: FelixClient, call: Call, broker: string | null): Promise<Seen> {
  const { kind = "stream", name, shard, ...scope } = readShard(call);
  const options = {
    tenant: client.tenant,
    namespace: client.stream(name).namespace,
    ...scope,
    ...(broker === null ? {} : { broker, timeoutMs: ANSWER_MS }),
  };
  const view = await client.inspect.shard(kind, name, shard, options);
  const subscriptions = kind === "stream"
    ? await client.inspect.subscriptions({ ...options, stream: name, shard })
    : [];
  return { ...view, subscriptions };
}

async function inspect(call: Call): Promise<void> {
  readShard(call);
  await using client = await call.connect();
  const all = client.supports("topology") ? await client.refreshTopology() : [];
  const addresses = all.length > 1 ? all.map(({ addr }) => addr) : [null];
  const answers = await Promise.allSettled(addresses.map((addr) => ask(client, call, addr)));
  const brokers = answers.flatMap((answer) => "value" in answer ? [answer.value] : []);
  if (brokers.length === 0) throw (answers[0] as PromiseRejectedResult).reason;
  const unanswered = answers.flatMap((answer, at) =>
    "reason" in answer ? [{ nodeId: all[at]!.nodeId, error: String(answer.reason) }] : []
  );
  const tables = [
    tableOf(brokers.map((seen) => ({
      BROKER: seen.nodeId || null,
      ROLE: seen.role,
      GENERATION: seen.generation,
      TAIL: seen.tail,
      COMMITTED: seen.committed,
      STATE: stateOf(seen),
    }))),
    tableOf(unanswered.map(({ nodeId, error }) => ({ BROKER: nodeId, "NO ANSWER": error }))),
    tableOf(
      brokers.flatMap(({ copies }) => copies).map(({ nodeId, role, lag, state, halted }) => {
        return { COPY: nodeId, ROLE: role, LAG: lag, STATE: halted ?? state };
      }),
    ),
    tableOf(brokers.flatMap(({ subscriptions }) => subscriptions).map(subscriberRow)),
  ];
  call.print({ brokers, unanswered }, tables.flat().join("\n"));
}

/** What a broker does with the shard. Its `reason` only says why it does not serve clients. */
export function stateOf(
  seen: Pick<InspectedShard, "serving" | "role" | "reason" | "detail" | "leader" | "tail">,
): string | null {
  if (seen.serving) return "serving";
  if (seen.role !== "follower") return seen.detail ?? seen.reason;
  return seen.detail ?? (seen.tail === null ? "no open replica" : `following ${seen.leader}`);
}

function subscriberRow(each: InspectedSubscription): object {
  return {
    SUBSCRIBER: each.principal,
    ADDRESS: each.address,
    POSITION: each.position,
    QUEUE: `${each.depth}/${each.capacity}`,
    DROPPED: each.dropped,
    AGE: duration(each.ageMs),
  };
}

/** Formats rows as a table headed by their keys; empty if there are no rows. */
function tableOf(rows: readonly object[]): string[] {
  const cells = rows.map((row) => Object.values(row).map((cell) => String(cell ?? "-")));
  return rows.length === 0 ? [] : [table(Object.keys(rows[0]!), cells)];
}

export const INSPECT_COMMAND: Command = {
  name: "shard show",
  takes: "SHARD",
  summary: "show each broker's view of a shard, with its replicas and subscribers",
  flags: { cache: { summary: "SHARD belongs to a cache" } },
  examples: ["shard show events/0", "shard show t1/default/sessions/0 --cache"],
  run: inspect,
};
