// The version, memory and disk of each broker, as the brokers themselves report them.

import type { InspectedBroker } from "@felix/client";
import type { JSX } from "preact";
import { askBrokers } from "../overview/broker_sampler.ts";
import { useScope } from "../scope.ts";
import { count, duration, size } from "../ui/format.ts";
import { Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Loaded, Problem } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";

/** Renders `children` with the responding brokers' statistics, below any error message. */
export function BrokerStats({ withConnections = false, children }: {
  withConnections?: boolean;
  children: (brokers: readonly InspectedBroker[]) => JSX.Element;
}): JSX.Element {
  const { client } = useScope();
  const query = useQuery(async () => askBrokers(await client(), withConnections), []);
  return (
    <Loaded query={query}>
      {({ answers, failures: [failure] }) => (
        <>
          {failure && <Problem error={failure} />}
          {answers.length > 0 && children(answers)}
        </>
      )}
    </Loaded>
  );
}

/** A broker's name; a standalone broker has none. */
export function brokerName({ nodeId }: InspectedBroker): string {
  return nodeId || "standalone";
}

/** One row for each broker, or for each of its workers. */
export function Resources(): JSX.Element {
  const disk = ({ disk }: InspectedBroker) =>
    disk === null ? "–" : (
      <>
        <progress aria-label="Disk used" max={disk.bytes} value={disk.bytes - disk.freeBytes} />
        {size(disk.freeBytes)} free of {size(disk.bytes)}
      </>
    );
  return (
    <Card title="Resources">
      <BrokerStats>
        {(brokers) => (
          <PagedTable
            label="Resources"
            rows={brokers}
            rowKey={(broker) => brokers.indexOf(broker)}
            columns={[
              ["Broker", brokerName],
              ["Version", ({ version }) => version ?? "–"],
              ["Disk", disk],
              ["Memory", ({ memoryBytes }) => memoryBytes ? size(memoryBytes) : "–", "number"],
              ["Connections", ({ connectionCount: open }) => open ? count(open) : "–", "number"],
              ["Uptime", ({ uptimeMs }) => duration(uptimeMs), "number"],
            ]}
          />
        )}
      </BrokerStats>
    </Card>
  );
}
