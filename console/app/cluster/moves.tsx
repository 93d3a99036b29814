// The shards that are moving between brokers.

import type { ShardKey } from "@felix/client/admin";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { count, duration } from "../ui/format.ts";
import { Badge, Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";

function shardName({ kind, tenant, namespace, name, shard }: ShardKey): string {
  return `${kind} ${tenant}/${namespace}/${name}/${shard}`;
}

/** Moves in progress. */
export function Moves(): JSX.Element {
  const { admin, command } = useScope();
  const moves = useQuery(() => admin.placement.moves(), [], 3000);
  const empty = (
    <Empty
      title="No shard is moving"
      advice="Shards move when a broker joins or drains, or when you ask for it."
      command={command("shard", "move", "STREAM/SHARD", "BROKER")}
    />
  );
  return (
    <Card title="Moves">
      <Loaded query={moves}>
        {(rows) => (
          <PagedTable
            label="Moves"
            rows={rows}
            rowKey={shardName}
            empty={empty}
            columns={[
              ["Shard", shardName, "text"],
              ["From", ({ replacing, leader }) => replacing ?? leader],
              ["To", ({ destination }) => destination ?? "–"],
              ["Step", ({ step }) => <Badge>{step}</Badge>],
              ["Reason", ({ reason }) => reason ?? "–"],
              ["Lag", ({ lagRecords }) =>
                lagRecords === undefined ? "–" : count(lagRecords), "number"],
              ["Running for", ({ startedAtMillis: at }) =>
                at ? duration(Math.max(0, Date.now() - at)) : "–", "number"],
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
