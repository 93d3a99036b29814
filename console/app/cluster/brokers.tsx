// The brokers of the cluster, and draining them.

import type { JSX } from "preact";
import { offeredCommand } from "@felix/client/internal";
import { useScope } from "../scope.ts";
import { Action } from "../ui/action.tsx";
import { diagnose } from "../ui/diagnosis.ts";
import { duration, size } from "../ui/format.ts";
import { Badge, Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";
import { type Machine, machinesOf } from "./machines.ts";
import { useUsage } from "./usage.ts";

const TONES = { live: "good", draining: "warn", down: "bad", left: undefined } as const;

/** Lists every machine whose brokers have registered. */
export function Brokers(): JSX.Element {
  const { admin } = useScope();
  const nodes = useQuery(() => Array.fromAsync(admin.nodes.list()), []);
  const balance = useUsage()?.balance;
  const data = (which: "bytes" | "shareBytes") => ({ node }: Machine) => {
    const own = balance?.machines.find(({ machine }) => machine === node.nodeId);
    return own === undefined ? "–" : size(own[which]);
  };
  const progress = balance !== undefined && balance.remainingBytes > 0 && (
    <Badge>{`${balance.state}: ${size(balance.remainingBytes)} left to balance`}</Badge>
  );
  if (nodes.error && diagnose(nodes.error).kind === "unsupported") {
    return (
      <Card title="Brokers">
        <Empty
          title="One development broker"
          advice="It serves every shard. For replicas, moves and credentials, start a cluster."
          command="felix dev --cluster"
        />
      </Card>
    );
  }
  return (
    <Card title="Brokers" tools={progress}>
      <Loaded query={nodes}>
        {(rows) => (
          <PagedTable
            label="Brokers"
            rows={machinesOf(rows)}
            rowKey={({ node }) => node.nodeId}
            empty={
              <Empty title="No brokers" advice="Start one with `felix server` or `felix broker`." />
            }
            columns={[
              ["Name", ({ node }) => node.nodeId],
              ["State", stateOf],
              [
                "Client address",
                ({ node }) => <span class="mono">{node.spec.clientAddr ?? "–"}</span>,
              ],
              [
                "Location",
                ({ node: { spec } }) => [spec.region, spec.zone].filter(Boolean).join(" / "),
              ],
              ["Data", data("bytes"), "number"],
              ["Even share", data("shareBytes"), "number"],
              [
                "Last heartbeat",
                ({ placement }) => `${duration(placement.heartbeatAgeMs)} ago`,
                "number",
              ],
              [
                "Actions",
                (info) => <BrokerAction info={info} all={machinesOf(rows)} onDone={nodes.reload} />,
                "actions",
              ],
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

/** One badge for each state that a worker of the machine is in. */
function stateOf(machine: Machine): JSX.Element {
  const all = [machine, ...machine.workers];
  const groups = Map.groupBy(all, ({ node }) => node.status.lifecycle);
  return (
    <>
      {[...groups].map(([lifecycle, { length }]) => (
        <Badge key={lifecycle} tone={TONES[lifecycle]}>
          {all.length === 1 ? lifecycle : `${length} of ${all.length} workers ${lifecycle}`}
        </Badge>
      ))}
    </>
  );
}

function BrokerAction(
  { info, all, onDone }: { info: Machine; all: readonly Machine[]; onDone: () => void },
): JSX.Element {
  const { admin } = useScope();
  const { nodeId, status: { lifecycle } } = info.node;
  const isLast = !all.some(({ node }) =>
    node.nodeId !== nodeId && node.status.lifecycle === "live"
  );
  const moves = isLast
    ? "This is the last live broker. Its shards cannot move, and no new shard can be placed."
    : "Its shards move to other brokers. It serves them until they have moved.";
  return (
    <>
      {lifecycle === "live" && (
        <Action
          label="Drain"
          needs={[["node.manage", nodeId]]}
          title={`Drain ${nodeId}?`}
          tone="danger"
          effect={moves +
            (info.workers.length > 0 ? " The other workers of this machine are drained too." : "")}
          command={() => offeredCommand(["node", "drain", nodeId])}
          run={() => admin.nodes.drain(nodeId).then(() => `Draining ${nodeId}`)}
          onDone={onDone}
        />
      )}
      {lifecycle === "draining" && (
        <Action
          label="Activate"
          needs={[["node.manage", nodeId]]}
          title={`Activate ${nodeId}?`}
          effect="The drain ends, and the broker is given shards again."
          command={() => offeredCommand(["node", "activate", nodeId])}
          run={() => admin.nodes.activate(nodeId).then(() => `Activated ${nodeId}`)}
          onDone={onDone}
        />
      )}
    </>
  );
}
