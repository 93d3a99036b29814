// One stream: its settings, records, shards and consumer groups.

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { GroupTable } from "../queues/group_table.tsx";
import { countedGroupsOf } from "../queues/groups.ts";
import { KafkaGroups } from "../queues/kafka_groups.tsx";
import { GroupRates } from "../queues/rates.ts";
import { useScope } from "../scope.ts";
import { count } from "../ui/format.ts";
import { Incarnation } from "../ui/incarnation.tsx";
import { Card, Facts, Heading, Tabs } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { LiveTail, Records } from "./records.tsx";
import { Retention } from "./retention.tsx";
import { readTotals, Shards, TOTALS_REFRESH_MS } from "./shards.tsx";
import { DeleteStream, EditStream, Publish } from "./stream_actions.tsx";

const TABS = { records: "Records", live: "Live tail", shards: "Shards", groups: "Groups" };
/** The tabs of an in-memory stream, which has neither a log nor groups. */
const IN_MEMORY_TABS = { live: TABS.live };

/** The page of one stream. `tab` selects its view; by default the first. */
export function StreamPage(
  { name, tab = "" }: { name: string; tab: string | undefined },
): JSX.Element {
  const scope = useScope();
  const { admin, link } = scope;
  // Without a manage permission the settings cannot be loaded, but the page still works.
  const settings = useQuery(() => admin.streams.get(name), []);
  const [published, setPublished] = useState(0);
  const info = settings.data;
  const totals = useQuery(
    async () => info?.durable ? await readTotals(scope, name, info.shards) : null,
    [scope.can(["node.view"]), info?.shards, info?.incarnation, published],
    TOTALS_REFRESH_MS,
  ).data;
  const tabs = info?.durable === false ? IN_MEMORY_TABS : TABS;
  const current = Object.hasOwn(tabs, tab) ? tab : Object.keys(tabs)[0]!;
  return (
    <>
      <Heading title={name} parent={{ title: "Streams", href: link("streams") }}>
        <Publish name={name} onDone={() => setPublished(published + 1)} />
        {info && <EditStream stream={info} onDone={settings.reload} />}
        {info && <DeleteStream name={name} onDone={() => location.hash = link("streams")} />}
      </Heading>
      <Incarnation noun="stream" query={settings}>
        {info && (
          <Facts
            facts={{
              ...info.durable && { Records: totals?.records ?? "–", Size: totals?.size ?? "–" },
              Shards: count(info.shards),
              Replicas: count(info.replicationFactor),
              Consistency: info.consistency,
              Retention: <Retention stream={info} />,
            }}
          />
        )}
        <Tabs tabs={tabs} current={current} link={(tab) => link("streams", name, tab)} />
        <View name={name} current={current} published={published} />
      </Incarnation>
    </>
  );
}

function View(
  { name, current, published }: { name: string; current: string; published: number },
): JSX.Element {
  const { data } = useScope();
  const routing = useQuery(async () => (await data()).stream(name).routing(), [], null);
  return (
    <Loaded query={routing}>
      {({ shards }) => (
        <>
          {current === "records" && <Records name={name} shards={shards} published={published} />}
          {current === "live" && <LiveTail name={name} />}
          {current === "shards" && <Shards name={name} shards={shards} />}
          {current === "groups" && <Groups name={name} />}
          {current === "groups" && <KafkaGroups topic={name} />}
        </>
      )}
    </Loaded>
  );
}

function Groups({ name }: { name: string }): JSX.Element {
  const { data, command } = useScope();
  const rates = useMemo(() => new GroupRates(), []);
  const groups = useQuery(
    async () => rates.of(await countedGroupsOf(await data(), name), performance.now()),
    [],
  );
  const empty = (
    <Empty
      title="No consumer groups"
      advice="A group appears at its first poll, or when you create it."
      command={command("group", "create", name, "NAME")}
    />
  );
  return (
    <Card title="Consumer groups">
      <Loaded query={groups}>{(rows) => <GroupTable rows={rows} empty={empty} />}</Loaded>
    </Card>
  );
}
