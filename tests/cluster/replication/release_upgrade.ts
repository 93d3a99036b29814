// `deno task test upgrade [--transport tcp]`: starts a cluster of the last release, and upgrades it
// to this checkout, process by process, under the load of streams, retention, groups, a cache and
// jobs with steps. It goes back to the release, upgrades again and finalizes. Upgraded brokers use
// the given transport between brokers. No call may fail, and nothing that was acknowledged may be
// lost.

import { assertEquals } from "@std/assert";
import { existsSync, globSync, statSync } from "node:fs";
import { parseArgs } from "node:util";
import { checkOut, lastRelease } from "../../compatibility/checkout.ts";
import { poll } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { SeparateMembers } from "../separate_members.ts";
import { CacheLoad } from "./cache_load.ts";
import { LONG_TIMEOUTS } from "./timing.ts";
import { JobLoad } from "./job_load.ts";
import { Load } from "./load.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";
import { isLedByAnother } from "./strike.ts";

const from = lastRelease();
const { transport } = parseArgs({
  args: Deno.args,
  options: { transport: { type: "string", default: "quic" } },
}).values;
const LIMIT_BYTES = 512 * 1024;

await using checkout = await temporaryFolder("felix-release-");
const root = checkout.path;
await checkOut(from, root);
await using cluster = await ReplicatedCluster.start({
  root,
  hasControlGroup: true,
  hasDefaults: true,
  settings: {
    // The first tokens must last for the whole test.
    controlPlane: { ...LONG_TIMEOUTS.controlPlane, FELIX_EXCHANGE_TOKEN_TTL_SECONDS: "3600" },
    brokers: {
      ...LONG_TIMEOUTS.brokers,
      FELIX_DURABLE_FSYNC_MODE: "shared",
      FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "1",
    },
  },
});
await using planes = new SeparateMembers(cluster.controlPlane);
await planes.takeOver(root);
await cluster.createStream("quorum", 3);
await cluster.ask("POST", "/v1/tenants/t1/namespaces/ns/streams", {
  ...{ stream: "leader", kind: "Stream", delivery: "AtLeastOnce", durable: true },
  ...{ shards: 3, consistency: "Leader", replication_factor: 3 },
});
await cluster.createStream("limited", 3);
await cluster.ask("PATCH", "/v1/tenants/t1/namespaces/ns/streams/limited", {
  retention: { max_size_bytes: LIMIT_BYTES },
});
await cluster.createCache("values");
await cluster.createStream("parents", 3);
await cluster.createStream("children", 3);
await using quorum = await Load.start(cluster, "quorum");
await using leader = await Load.start(cluster, "leader");
const jobs = new JobLoad(cluster, "parents", "children");
const callers = [new CacheLoad(cluster, "values"), jobs];
await using client = await cluster.connect();
const sinceMs = performance.now();

async function step(what: string, run: () => Promise<unknown>): Promise<void> {
  await run();
  for (let count = 0; count < 3 * 30; count++) {
    await client.stream("limited").publish("x".repeat(10_000), { shard: count % 3 });
  }
  await cluster.settled();
  await Promise.all([quorum.flows(), leader.flows(), ...callers.map((load) => load.flows(5))]);
  const failed = [
    ...[quorum, leader].flatMap((load) => load.failedSince(sinceMs)),
    ...callers.flatMap((load) => load.failed),
  ];
  assertEquals(failed.slice(0, 5), [], `${what}: ${failed[0]}\n${await cluster.describe()}`);
  const records = quorum.acks.length + leader.acks.length;
  print(`${what}: ${records} records, ${jobs.completed} jobs, no failed call`);
}

/** The size of each shard of the stream `limited` in a broker's data directory. */
function limitedBytesIn(directory: string): number[] {
  return globSync(`${directory}/*limited*`).map((shard) =>
    globSync(`${shard}/*.log`).reduce((sum, path) => sum + statSync(path).size, 0)
  );
}

async function upgrade(): Promise<void> {
  for (const member of planes.members) {
    await step(`control plane ${member.id} upgraded`, () => planes.restart(member));
  }
  for (const broker of cluster.brokers) {
    await step(`${broker.id} upgraded`, async () => {
      assertEquals(await broker.terminate(), 0);
      broker.start({ env: { FELIX_INTERNAL_TRANSPORT: transport } });
    });
  }
}

await step(`${from} started`, () => Promise.resolve());
await upgrade();
for (const broker of cluster.brokers) {
  await step(`${broker.id} downgraded`, async () => {
    assertEquals(await broker.terminate(), 0);
    broker.start({ root });
  });
}
for (const member of planes.members) {
  await step(`control plane ${member.id} downgraded`, () => planes.restart(member, root));
}
await upgrade();
await step("features finalized", async () => {
  for (const feature of (await cluster.ask("GET", "/v1/fleet/features")).supported) {
    await poll(() => cluster.ask("POST", `/v1/fleet/features/${feature}/finalize`, {}));
  }
});
for (const { id, directory } of cluster.brokers) {
  const isBounded = () => limitedBytesIn(directory).every((bytes) => bytes < 1.5 * LIMIT_BYTES);
  await poll(isBounded, { what: `the size limit on ${id}` });
  assertEquals(limitedBytesIn(directory).length, 3);
  assertEquals(existsSync(`${directory}/set-aside`), false, `${id} has copied a replica again`);
}
for (const load of callers) {
  load.isOver = true;
  await load.done;
  assertEquals(load.failed, []);
}
assertEquals(await leader.finish(), []);
const killed = await cluster.leaderOf("quorum");
await killed.kill();
await isLedByAnother({ cluster, stream: "quorum", load: quorum }, killed.id);
assertEquals(await quorum.finish(), []);
print("a leader killed afterwards: no violation");
