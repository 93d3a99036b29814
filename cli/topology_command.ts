// `felix topology`: the shard leaders of a stream or cache, as the broker that the client connected
// to reports them. A standalone broker reports neither leaders nor brokers, and serves every shard
// itself.

import { NotFoundError } from "@felix/client";
import type { BrokerInfo, FelixClient, ShardOwner } from "@felix/client";
import type { Call } from "./call.ts";
import type { Command } from "./command.ts";
import { table } from "./output/text.ts";

async function brokersOf(client: FelixClient): Promise<readonly BrokerInfo[]> {
  if (client.supports("topology")) return await client.refreshTopology();
  return client.endpoints().map((addr) => ({ nodeId: "", addr }));
}

async function ownersOf(
  client: FelixClient,
  kind: "stream" | "cache",
  name: string,
): Promise<readonly ShardOwner[]> {
  const isCluster = client.supports("topology") && client.supports("shardOwners");
  if (isCluster) return await client.shardOwners(kind, name);
  const shards = kind === "cache"
    ? await client.cache(name).shards()
    : (await client.stream(name).routing()).shards;
  const alone = { nodeId: "", addr: client.endpoints()[0] ?? null, generation: 0n };
  return Array.from({ length: shards }, (_, shard) => ({ shard, ...alone }));
}

async function topology(call: Call): Promise<void> {
  const name = call.args[0]!;
  const kind = call.flags.has("cache") ? "cache" : "stream";
  await using client = await call.connect();
  const brokers = await brokersOf(client);
  const owners = await ownersOf(client, kind, name);
  if (owners.length === 0) {
    throw new NotFoundError({ message: `there is no ${kind} ${name}`, operation: "topology" });
  }
  const shards = owners.map(({ shard, nodeId, addr, generation }) => ({
    shard,
    leader: nodeId || null,
    address: addr ?? brokers.find((broker) => broker.nodeId === nodeId)?.addr ?? null,
    generation,
  }));
  const all = brokers.map(({ nodeId, addr }) => ({ name: nodeId || null, address: addr }));
  const rows = shards.map(({ shard, leader, address, generation }) =>
    [shard, leader ?? "-", address ?? "-", generation].map(String)
  );
  call.print(
    { [kind]: name, shards, brokers: all },
    `${table(["SHARD", "LEADER", "ADDRESS", "GENERATION"], rows)}\n` +
      table(["BROKER", "ADDRESS"], all.map((broker) => [broker.name ?? "-", broker.address])),
  );
}

export const TOPOLOGY_COMMANDS: readonly Command[] = [{
  name: "topology",
  takes: "NAME",
  summary: "show the shard leaders of a stream, and the cluster's brokers",
  flags: { cache: { summary: "NAME is a cache" } },
  examples: ["topology events", "topology sessions --cache"],
  run: topology,
}];
