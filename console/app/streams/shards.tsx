// The shards of a stream, with their leaders, replicas and offsets.

import type { FelixClient, InspectedReplica } from "@felix/client";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { count } from "../ui/format.ts";
import { Badge, Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Loaded } from "../ui/states.tsx";
import { Table, usePage } from "../ui/table.tsx";
import { boundsOf } from "./offsets.ts";

interface ShardRow {
  readonly shard: number;
  readonly leader: string;
  /** `null` without `node.view`. */
  readonly followers: readonly InspectedReplica[] | null;
  /** The shard's offset range, or the error from reading it. */
  readonly bounds: { readonly oldest: bigint; readonly tail: bigint } | Error;
}

async function readShards(
  client: FelixClient,
  namespace: string,
  name: string,
  shards: readonly number[],
): Promise<ShardRow[]> {
  const isCluster = client.supports("topology") && client.supports("shardOwners");
  const owners = isCluster ? await client.shardOwners("stream", name, { namespace }) : [];
  return await Promise.all(shards.map(async (shard) => {
    const owner = owners.find((each) => each.shard === shard);
    const [view, bounds] = await Promise.all([
      owner?.addr
        ? client.inspect.shard("stream", name, shard, { namespace, broker: owner.addr }).catch(() =>
          null
        )
        : null,
      boundsOf(client.stream(name, { namespace }), shard).catch((error: Error) => error),
    ]);
    const leader = isCluster ? owner?.nodeId || "none" : client.endpoints()[0]!;
    return { shard, leader, followers: view?.copies ?? null, bounds };
  }));
}

/** A page of the shards. */
export function Shards({ name, shards }: { name: string; shards: number }): JSX.Element {
  const { client, namespace } = useScope();
  const [page, pager] = usePage(Array.from({ length: shards }, (_, shard) => shard));
  const query = useQuery(async () => readShards(await client(), namespace, name, page), [page[0]]);
  const offset = (which: "oldest" | "tail") => ({ bounds }: ShardRow) =>
    bounds instanceof Error ? "–" : count(bounds[which]);
  const state = ({ bounds }: ShardRow) =>
    bounds instanceof Error ? bounds.message : <Badge tone="good">serving</Badge>;
  return (
    <Card title="Shards">
      <Loaded query={query}>
        {(rows) => (
          <Table
            label="Shards"
            rows={rows}
            rowKey={({ shard }) => shard}
            columns={[
              ["Shard", ({ shard }) => shard],
              ["Leader", ({ leader }) => leader],
              ["Followers", ({ followers }) => followers?.length ? followers.map(follower) : "–"],
              ["State", state, "text"],
              ["Oldest offset", offset("oldest"), "number"],
              ["Next offset", offset("tail"), "number"],
            ]}
          />
        )}
      </Loaded>
      {pager}
    </Card>
  );
}

function follower({ nodeId, state, lag }: InspectedReplica): JSX.Element {
  const text = state !== "shipping" ? state : lag ? `lag ${count(lag)}` : "in sync";
  return (
    <div key={nodeId}>
      {nodeId} <Badge tone={state === "shipping" ? "good" : "warn"}>{text}</Badge>
    </div>
  );
}
