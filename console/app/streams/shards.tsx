// The shards of a stream, with their leaders, replicas, offsets and sizes.

import type { InspectedReplica } from "@felix/client";
import type { JSX } from "preact";
import { useUsage } from "../cluster/usage.ts";
import { type Scope, useScope } from "../scope.ts";
import { count, size } from "../ui/format.ts";
import { Badge, Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Loaded } from "../ui/states.tsx";
import { Table, usePage } from "../ui/table.tsx";
import { boundsOf } from "./offsets.ts";

interface ShardRow {
  readonly shard: number;
  readonly leader: string;
  /** The shard's followers; `null` without `node.view`. */
  readonly followers: readonly InspectedReplica[] | null;
  /** Bytes on the leader's disk; unknown without `node.view`. */
  readonly bytes: number | undefined;
  /** The shard's offset range, or the error from reading it. */
  readonly bounds: { readonly oldest: bigint; readonly tail: bigint } | Error;
}

async function readShards(
  scope: Scope,
  name: string,
  shards: readonly number[],
): Promise<ShardRow[]> {
  const client = await scope.client();
  const { namespace } = scope;
  const isCluster = client.supports("topology") && client.supports("shardOwners");
  const owners = isCluster ? await client.shardOwners("stream", name, { namespace }) : [];
  return await Promise.all(shards.map(async (shard) => {
    const owner = owners.find((each) => each.shard === shard);
    const options = { namespace, ...owner?.addr && { broker: owner.addr } };
    const view = scope.can(["node.view"])
      ? await client.inspect.shard("stream", name, shard, options).catch(() => null)
      : null;
    const bounds = view?.serving && view.oldest !== undefined && view.committed !== null
      ? { oldest: view.oldest, tail: view.committed }
      : await boundsOf(client.stream(name, { namespace }), shard).catch((error: Error) => error);
    const leader = isCluster ? owner?.nodeId || "none" : client.endpoints()[0]!;
    return { shard, leader, followers: view?.copies ?? null, bytes: view?.storedBytes, bounds };
  }));
}

/** The retained records of a stream and the size of one replica, as text. */
export interface StreamTotals {
  readonly records: string;
  readonly size: string;
}

/** How often totals are loaded again. They cost a request for each shard. */
export const TOTALS_REFRESH_MS = 15_000;

/** Fetches a durable stream's record count and size, summed over its shards. */
export async function readTotals(
  scope: Scope,
  name: string,
  shards: number,
): Promise<StreamTotals> {
  return totalsOf(await readShards(scope, name, Array.from({ length: shards }, (_, at) => at)));
}

/** Sums the rows. A total is unknown if any shard's value is unknown. */
function totalsOf(rows: readonly ShardRow[]): StreamTotals {
  let records = 0;
  let bytes = 0;
  for (const row of rows) {
    records += row.bounds instanceof Error ? NaN : Number(row.bounds.tail - row.bounds.oldest);
    bytes += row.bytes ?? NaN;
  }
  return { records: isNaN(records) ? "–" : count(records), size: isNaN(bytes) ? "–" : size(bytes) };
}

/** Shows a paginated table of the shards of stream `name`. */
export function Shards({ name, shards }: { name: string; shards: number }): JSX.Element {
  const scope = useScope();
  const [page, pager] = usePage("shards", Array.from({ length: shards }, (_, shard) => shard));
  const query = useQuery(() => readShards(scope, name, page), [page[0], scope.can(["node.view"])]);
  const usage = useUsage()?.items.filter((each) =>
    each.kind === "stream" && each.tenant === scope.tenant && each.namespace === scope.namespace &&
    each.name === name
  );
  const rate = ({ shard }: ShardRow) => {
    const perSecond = usage?.find((each) => each.shard === shard)?.recordsPerSecond;
    return perSecond === undefined ? "–" : count(perSecond);
  };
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
              ["Records", (row) => totalsOf([row]).records, "number"],
              ["Size", (row) => totalsOf([row]).size, "number"],
              ["Records/s", rate, "number"],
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
