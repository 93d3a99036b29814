// The client connections of all brokers, or those that poll one queue.

import type { InspectedBroker, InspectedConnection } from "@felix/client";
import type { JSX } from "preact";
import { href } from "../route.ts";
import { useScope } from "../scope.ts";
import { count, duration, plural } from "../ui/format.ts";
import { Card, Clipped } from "../ui/layout.tsx";
import { Empty } from "../ui/states.tsx";
import { type Column, PagedTable } from "../ui/table.tsx";
import { brokerName, BrokerStats } from "./resources.tsx";

type Row = InspectedConnection & { readonly broker: string; readonly key: string };

const IDENTITY: readonly Column<Row>[] = [
  ["Address", ({ address }) => <span class="mono">{address}</span>],
  ["Principal", ({ principal }) => <Clipped text={principal} />],
  ["Broker", ({ broker }) => broker],
  ["Connected for", ({ ageMs }) => duration(ageMs), "number"],
];

function rowsOf(brokers: readonly InspectedBroker[]): Row[] {
  return brokers.flatMap((broker, at) =>
    (broker.connections ?? []).map((each, index) => (
      { ...each, broker: brokerName(broker), key: `${at}/${index}` }
    ))
  );
}

function textOf({ address, tenant, principal, broker, groups }: Row): string {
  return [address, tenant, principal, broker, ...groups.map(({ stream }) => stream)].join(" ");
}

function emptyOf(brokers: readonly InspectedBroker[], title: string, advice: string): JSX.Element {
  return brokers.some(({ connections }) => connections)
    ? <Empty title={title} advice={advice} />
    : <Empty title="Not available here" advice="No broker has listed its connections." />;
}

/** Every connection, of all tenants. */
export function Connections(): JSX.Element {
  const scope = useScope();
  const polls = ({ tenant, groups }: Row) =>
    groups.length === 0
      ? "–"
      : groups.toSorted((one, other) => one.stream.localeCompare(other.stream)).map((
        { namespace, stream, group },
        at,
      ) => (
        <div key={at}>
          {tenant === scope.tenant
            ? <a href={href(namespace, "queues", stream, group, "workers")}>{stream} / {group}</a>
            : `${stream} / ${group}`}
        </div>
      ));
  return (
    <Card title="Connections">
      <BrokerStats withConnections>
        {(brokers) => {
          const rows = rowsOf(brokers);
          const open = brokers.reduce((sum, each) => sum + (each.connectionCount ?? 0), 0);
          return (
            <>
              <PagedTable
                label="Connections"
                rows={rows}
                rowKey={({ key }) => key}
                textOf={textOf}
                empty={emptyOf(brokers, "No connections", "Clients appear once they authenticate.")}
                columns={[
                  ...IDENTITY,
                  ["Tenant", ({ tenant }) => <Clipped text={tenant} />],
                  ["Subscriptions", ({ subscriptions }) => count(subscriptions), "number"],
                  ["Polls", polls, "text"],
                ]}
              />
              {open > rows.length && (
                <p class="note muted">
                  The brokers list {count(rows.length)} of {plural(open, "connection")}.
                </p>
              )}
            </>
          );
        }}
      </BrokerStats>
    </Card>
  );
}

/** The open connections that have polled the group `group` of the stream `name`. */
export function Workers({ name, group }: { name: string; group: string }): JSX.Element {
  const { tenant, namespace } = useScope();
  const pollOf = (row: Row) =>
    row.groups.find((each) =>
      row.tenant === tenant && each.namespace === namespace && each.stream === name &&
      each.group === group
    );
  return (
    <Card title="Workers">
      <BrokerStats withConnections>
        {(brokers) => (
          <PagedTable
            label="Workers"
            rows={rowsOf(brokers).filter(pollOf)}
            rowKey={({ key }) => key}
            textOf={textOf}
            empty={emptyOf(brokers, "No workers", "Start one with `queue.work(handler)`.")}
            columns={[
              ...IDENTITY,
              ["Last poll", (row) => `${duration(pollOf(row)!.idleMs)} ago`, "number"],
            ]}
          />
        )}
      </BrokerStats>
    </Card>
  );
}
