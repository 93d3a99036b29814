// The cluster: brokers, connections, shard moves, credentials and permissions.

import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Heading, Tabs } from "../ui/layout.tsx";
import { Permissions } from "./access.tsx";
import { Brokers } from "./brokers.tsx";
import { Connections } from "./connections.tsx";
import { Credentials } from "./credentials.tsx";
import { Moves } from "./moves.tsx";
import { Resources } from "./resources.tsx";

const TABS = {
  brokers: "Brokers",
  connections: "Connections",
  moves: "Moves",
  credentials: "Credentials",
  permissions: "Permissions",
};

/** Shows the cluster tab that the URL names; by default the brokers. */
export function ClusterPage({ rest: [tab = ""] }: { rest: readonly string[] }): JSX.Element {
  const { link, can } = useScope();
  const current = Object.hasOwn(TABS, tab) ? tab : "brokers";
  return (
    <>
      <Heading title="Cluster" />
      <Tabs tabs={TABS} current={current} link={(to) => link("cluster", to)} />
      {current === "brokers" && <Brokers />}
      {current === "brokers" && can(["node.view"]) && <Resources />}
      {current === "connections" && <Connections />}
      {current === "moves" && <Moves />}
      {current === "credentials" && <Credentials />}
      {current === "permissions" && <Permissions />}
    </>
  );
}
