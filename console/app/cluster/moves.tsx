// The shards that are moving between brokers; starting and cancelling a move.

import type { Move, ShardKey } from "@felix/client/admin";
import type { JSX } from "preact";
import { offeredCommand } from "@felix/client/internal";
import { useScope } from "../scope.ts";
import { Action } from "../ui/action.tsx";
import { count, duration } from "../ui/format.ts";
import { Badge, Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";

function shardName({ kind, tenant, namespace, name, shard }: ShardKey): string {
  return `${kind} ${tenant}/${namespace}/${name}/${shard}`;
}

/** Lists the shard moves in progress. */
export function Moves(): JSX.Element {
  const { admin } = useScope();
  const moves = useQuery(() => admin.placement.moves(), [], 3000);
  const empty = (
    <Empty
      title="No shard is moving"
      advice="Shards move when a broker joins or drains, or when you ask for it."
    />
  );
  return (
    <Card title="Moves" tools={moves.data && <StartMove onDone={moves.reload} />}>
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
              ["Actions", (move) => <CancelMove move={move} onDone={moves.reload} />, "actions"],
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

function StartMove({ onDone }: { onDone: () => void }): JSX.Element {
  const { admin, command, namespace } = useScope();
  return (
    <Action
      label="Move shard"
      needs={[["node.manage"]]}
      title={`Move a shard in namespace ${namespace}`}
      effect="The broker copies the shard, then becomes its leader. Writes pause briefly."
      fields={{
        kind: { label: "Kind", kind: ["stream", "cache"], initial: "stream" },
        name: { label: "Name" },
        shard: { label: "Shard", kind: "whole", initial: 0 },
        to: { label: "To broker", hint: "For example node-2" },
      }}
      command={({ kind, name, shard, to }) =>
        command("shard", "move", `${name}/${shard}`, to, { cache: kind === "cache" })}
      run={async ({ kind, name, shard, to }) => {
        await admin.shards.move({ kind: kind as ShardKey["kind"], name, shard: Number(shard) }, to);
        return `Moving ${name}/${shard} to ${to}`;
      }}
      onDone={onDone}
    />
  );
}

function CancelMove({ move, onDone }: { move: Move; onDone: () => void }): JSX.Element {
  const { admin } = useScope();
  const { kind, tenant, namespace, name, shard, leader } = move;
  const place = { tenant, namespace };
  return (
    <Action
      label="Cancel move"
      needs={[["node.manage"]]}
      title={`Cancel the move of ${name}/${shard}?`}
      tone="danger"
      effect={`The shard stays on ${leader}. Placement may start another move later.`}
      command={() =>
        offeredCommand(["shard", "cancel", `${name}/${shard}`, { cache: kind === "cache" }, place])}
      run={async () => {
        await admin.shards.cancelMove({ kind, tenant, namespace, name, shard });
        return `Cancelled the move of ${name}/${shard}`;
      }}
      onDone={onDone}
    />
  );
}
