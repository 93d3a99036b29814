// The consumer groups of Kafka clients, with their lag. Rule: nothing is shown without any,
// since most clusters have no Kafka listener.

import type { KafkaGroup } from "@felix/client";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { ifOffered } from "../ui/diagnosis.ts";
import { count } from "../ui/format.ts";
import { Badge, Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";

const amount = (value: bigint | null) => value === null ? "–" : count(Number(value));
const stateOf = ({ state }: KafkaGroup) => (
  <Badge tone={state === "Stable" ? "good" : state === "Empty" ? undefined : "warn"}>{state}</Badge>
);

/** Lists the namespace's Kafka consumer groups, or those of one `topic` by partition. */
export function KafkaGroups({ topic }: { topic?: string }): JSX.Element | null {
  const { data } = useScope();
  const query = useQuery(async () => await ifOffered((await data()).kafkaGroups({ topic })), [
    topic,
  ]);
  const { groups = [], isComplete = true } = query.data ?? {};
  // Show no error here: the native groups on the same page report a failed connection.
  if (groups.length === 0 && isComplete) return null;
  return (
    <Card title="Kafka consumer groups">
      {!isComplete && <p class="note">A coordinator is unavailable: groups may be missing.</p>}
      <Loaded query={query}>
        {() => topic === undefined ? <ByGroup groups={groups} /> : <ByPartition groups={groups} />}
      </Loaded>
    </Card>
  );
}

function ByGroup({ groups }: { groups: readonly KafkaGroup[] }): JSX.Element {
  const { link } = useScope();
  const topicsOf = (
    { partitions }: KafkaGroup,
  ) => [...new Set(partitions.map(({ topic }) => topic))];
  const links = (group: KafkaGroup) =>
    topicsOf(group).map((topic, at) => (
      <span key={topic}>
        {at > 0 && ", "}
        <a href={link("streams", topic, "groups")}>{topic}</a>
      </span>
    ));
  return (
    <PagedTable
      label="Kafka groups"
      rows={groups}
      rowKey={({ name }) => name}
      textOf={(group) => [group.name, ...topicsOf(group)].join(" ")}
      columns={[
        ["Group", ({ name }) => name, "text"],
        ["Topics", links, "text"],
        ["State", stateOf],
        ["Members", ({ members }) => count(members), "number"],
        ["Lag", ({ lag }) => amount(lag), "number"],
      ]}
    />
  );
}

function ByPartition({ groups }: { groups: readonly KafkaGroup[] }): JSX.Element {
  return (
    <PagedTable
      label="Kafka groups"
      rows={groups.flatMap((group) => group.partitions.map((each) => ({ group, ...each })))}
      rowKey={({ group, partition }) => `${partition}/${group.name}`}
      textOf={({ group }) => group.name}
      columns={[
        ["Group", ({ group }) => group.name, "text"],
        ["State", ({ group }) => stateOf(group)],
        ["Members", ({ group }) => count(group.members), "number"],
        ["Partition", ({ partition }) => partition, "number"],
        ["Committed", ({ committed }) => `${committed}`, "number"],
        ["End", ({ end }) => `${end ?? "–"}`, "number"],
        ["Lag", ({ lag }) => amount(lag), "number"],
      ]}
    />
  );
}
