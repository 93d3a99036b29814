// Adds replicas to a cluster stored by an earlier release, under load, as an operator would
// (controlplane/README.md, "Add replicas"). Its brokers start without certificates, like those of
// that release.

import { assertEquals, assertMatch } from "@std/assert";
import { H } from "../../conformance/baseline_client.ts";
import { expected, moveMembers, type StoredCluster, unpack } from "../../formats/archive.ts";
import { done, felixIn } from "../../support/felix_command.ts";
import { poll } from "../../support/poll.ts";
import { ServerFailed } from "../../support/server_process.ts";
import { Load } from "./load.ts";
import { connectNewest } from "./newest_client.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

const FEATURE = "replicated_streams";
/**
 * The consistency level of each stream. `hashed` can use `leader`, because `broker-1` leads all its
 * shards and the test kills only `broker-2`.
 */
const STREAMS = { hashed: "leader", orders: "quorum" };

/** Starts the stored 0.1.0 cluster plus one new broker. */
function startStored(): Promise<ReplicatedCluster> {
  return ReplicatedCluster.start({
    namespace: "made-up",
    ids: ["broker-1", "broker-2", "broker-3"],
    settings: { controlPlane: { FELIX_SHARD_MOVES_MAX_CONCURRENT: "4" } },
    stored: {
      async controlPlane(directory) {
        await Deno.mkdir(directory, { recursive: true });
        await unpack("cluster/controlplane", `${directory}/..`);
        await moveMembers(directory);
      },
      brokers: (directory) => unpackBrokers(directory),
    },
  });
}

async function unpackBrokers(directory: string): Promise<void> {
  await unpack("cluster/cluster", directory);
  for (const id of ["broker-1", "broker-2"]) {
    await Deno.rename(`${directory}/cluster/${id}`, `${directory}/${id}`);
  }
}

/** The replica count of each shard of both streams. */
async function replicasOf(cluster: ReplicatedCluster): Promise<number[]> {
  const shards = (await cluster.copies()).filter(({ stream }) => stream in STREAMS);
  return [...new Set(shards.map(({ current_replicas }) => current_replicas))];
}

/** Sets both streams' replica count and waits for it; no write may fail meanwhile. */
async function setCopies(
  cluster: ReplicatedCluster,
  loads: readonly Load[],
  copies: number,
): Promise<void> {
  const felix = felixIn(cluster.directory);
  const sinceMs = performance.now();
  for (const [stream, consistency] of Object.entries(STREAMS)) {
    const flags = `--replication-factor ${copies} --consistency ${consistency}`;
    await done(felix, `stream update ${stream} -n made-up ${flags}`);
  }
  const areThere = async () => `${await replicasOf(cluster)}` === `${copies}`;
  await poll(areThere, { deadlineMs: 120_000, everyMs: 200, what: `${copies} copies` });
  await cluster.settled();
  for (const load of loads) {
    await load.flows();
    assertEquals(load.failedSince(sinceMs), []);
  }
}

/**
 * Kills the leader, and checks that its successor resumes the consumer group that the earlier
 * release stored.
 */
async function loseLeader(cluster: ReplicatedCluster, loads: readonly Load[]): Promise<void> {
  const { groups: [group] } = await expected<StoredCluster>("cluster");
  const leader = await cluster.leaderOf("orders");
  assertEquals(leader.id, "broker-2");
  await leader.kill();
  const isLed = async () => await cluster.leaderOf("orders") !== leader;
  await poll(isLed, { deadlineMs: 60_000, what: "another leader" });
  for (const load of loads) await load.flows();
  await using client = await cluster.connect();
  const workers = client.group("orders", "workers", { shards: 0 });
  const [claim] = await poll(() => workers.poll({ maxRecords: 1 }), { what: "a claim" });
  assertEquals(Number(claim?.offset), group!.committed);
  await cluster.heal();
  await cluster.settled();
}

async function upgrade(cluster: ReplicatedCluster, loads: readonly Load[]): Promise<void> {
  const felix = felixIn(cluster.directory);
  for (const broker of cluster.brokers) {
    assertEquals(await broker.terminate(), 0);
    broker.start();
    await cluster.settled();
    for (const load of loads) await load.flows();
  }
  assertEquals(await replicasOf(cluster), [1]);
  assertMatch(await done(felix, "feature list"), new RegExp(`\n${FEATURE} +yes +no\n`));
  await done(felix, `feature finalize ${FEATURE} --yes`);
  const { code, err } = await felix("cache update values -n made-up --replication-factor 3");
  assertEquals(code, 0);
  assertMatch(err, /^warning: values: .* until the fleet feature replicated_caches .*\n$/);
  const listed = await done(felix, "placement replication");
  assertMatch(
    listed,
    /\nt1\/made-up\/values\/0 +cache +broker-2 +1 +1( +-){2} +replicated_caches\n/,
  );
  await setCopies(cluster, loads, 3);
  await loseLeader(cluster, loads);
  await setCopies(cluster, loads, 1);
}

Deno.test("a 0.1.0 cluster adds and removes replicas under load", async () => {
  const { records } = await expected<StoredCluster>("cluster");
  await using cluster = await startStored();
  await using resources = new AsyncDisposableStack();
  const loads: Load[] = [];
  try {
    for (const name of Object.keys(STREAMS)) {
      const stored = records.filter(({ stream }) => stream === name).map((record) => ({
        shard: record.shard,
        offset: record.offset,
        value: new TextDecoder().decode(Uint8Array.fromBase64(record.payload)),
      }));
      loads.push(resources.use(await Load.start(cluster, name, stored)));
    }
    await upgrade(cluster, loads);
    for (const load of loads) assertEquals((await load.finish()).slice(0, 10), []);
  } catch (error) {
    throw new ServerFailed(`${error}\n${await cluster.describe()}`, { cause: error });
  }
});

Deno.test("a 0.1.0 cluster takes trims, commits and headers without a finalize", async () => {
  await using cluster = await startStored();
  const leader = await cluster.leaderOf("orders");
  const reasons = async () => {
    await using client = await connectNewest(cluster, leader, "orders");
    return [
      client.welcome["server_flags_ext"],
      (await client.ask("trim_before", { before: 0, expected_offset: 0 })).detail?.reason,
      (await client.commit("a", {})).detail?.reason,
      (await client.publish(["a", H])).reason,
    ];
  };
  assertEquals(await reasons(), [1, undefined, undefined, undefined]);
  const felix = felixIn(cluster.directory);
  const isEnabled = async () => /\ndeno_0_11 +yes +yes\n/.test(await done(felix, "feature list"));
  await poll(isEnabled, { what: "the baseline" });
});
