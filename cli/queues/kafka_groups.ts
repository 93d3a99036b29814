// `felix kafka group list` and `show`: the consumer groups of Kafka clients, and their lag.

import { NotFoundError } from "@felix/client";
import type { FelixClient, KafkaGroup } from "@felix/client";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { table } from "../output/text.ts";

/** Lists the groups, and warns if some may be missing. */
export async function kafkaGroupsOf(
  call: Call,
  client: FelixClient,
  topic?: string,
): Promise<readonly KafkaGroup[]> {
  const { groups, isComplete } = await client.kafkaGroups({ topic });
  if (!isComplete) call.host.err("A coordinator is unavailable: Kafka groups may be missing.\n");
  return groups;
}

/** A group as `--json` prints it. */
export function kafkaGroupObject({ name, ...rest }: KafkaGroup): object {
  return { group: name, ...rest };
}

export function kafkaPartitionTable(groups: readonly KafkaGroup[]): string {
  const head = ["KAFKA_GROUP", "STATE", "MEMBERS", "TOPIC", "PARTITION", "COMMITTED", "END", "LAG"];
  const rows = groups.flatMap(({ name, state, members, partitions }) => {
    const cells = partitions.map((
      { topic, partition, committed, end, lag },
    ) => [topic, partition, committed, end, lag]);
    if (cells.length === 0) cells.push(Array(5).fill(null));
    return cells.map((own) => [name, state, members, ...own].map((cell) => `${cell ?? "-"}`));
  });
  return table(head, rows);
}

async function list(call: Call): Promise<void> {
  await using client = await call.connect();
  const groups = await kafkaGroupsOf(call, client);
  const rows = groups.map(({ name, state, members, lag, partitions }) => {
    const topics = [...new Set(partitions.map(({ topic }) => topic))].join(",");
    return [name, state, `${members}`, `${lag ?? "-"}`, topics || "-"];
  });
  call.print(
    { groups: groups.map(kafkaGroupObject) },
    table(["KAFKA_GROUP", "STATE", "MEMBERS", "LAG", "TOPICS"], rows),
  );
}

async function show(call: Call): Promise<void> {
  const wanted = call.args[0]!;
  await using client = await call.connect();
  const group = (await kafkaGroupsOf(call, client)).find(({ name }) => name === wanted);
  if (group === undefined) {
    const message = `there is no Kafka group ${wanted} that you may read`;
    throw new NotFoundError({ message, operation: "kafkaGroups" });
  }
  call.print(kafkaGroupObject(group), kafkaPartitionTable([group]));
}

export const KAFKA_GROUP_COMMANDS: readonly Command[] = [
  {
    name: "kafka group list",
    aliases: ["kafka group ls"],
    takes: "",
    summary: "list the Kafka groups of a namespace with their state, members and lag",
    examples: ["kafka group list", "kafka group list --json"],
    run: list,
  },
  {
    name: "kafka group show",
    aliases: ["kafka group describe"],
    takes: "GROUP",
    summary: "show a Kafka group's committed offsets and lag, by topic and partition",
    examples: ["kafka group show billing"],
    run: show,
  },
];
