// `deno task test-upgrade [--from COMMIT] [--transport tcp]`: starts a cluster of a release, by
// default the last, and upgrades it to this checkout, process by process, under the load of
// streams, groups, a cache and jobs with steps. It goes back to the release, upgrades again and
// finalizes. Upgraded brokers use the given transport between brokers. No call may fail, and
// nothing that was acknowledged may be lost.

import { assertEquals } from "@std/assert";
import { parseArgs } from "node:util";
import { checkOut } from "../../compatibility/checkout.ts";
import { poll } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { SeparateMembers } from "../separate_members.ts";
import { CacheLoad } from "./cache_load.ts";
import { LONG_TIMEOUTS } from "./timing.ts";
import { JobLoad } from "./job_load.ts";
import { Load } from "./load.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";
import { isLedByAnother } from "./strike.ts";

const list = new URL("tests/compatibility/released/releases.txt", REPOSITORY_ROOT);
const releases = (await Deno.readTextFile(list)).trim().split("\n");
const { from, transport } = parseArgs({
  args: Deno.args,
  options: {
    from: { type: "string", default: releases.at(-1)! },
    transport: { type: "string", default: "quic" },
  },
}).values;
if (!releases.includes(from)) throw new TypeError(`--from takes one of ${releases.join(", ")}`);
/** Releases before 0.3.0 have no steps, and their control planes cannot rejoin after an upgrade. */
const isRecent = releases.indexOf(from) >= releases.indexOf("8a08cea");
/** Releases before 0.4.0 have no mode `shared`. */
const fsyncMode = releases.indexOf(from) >= releases.indexOf("f3f60c3") ? "shared" : "on_commit";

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
    brokers: { ...LONG_TIMEOUTS.brokers, FELIX_DURABLE_FSYNC_MODE: fsyncMode },
  },
});
await using planes = new SeparateMembers(cluster.controlPlane);
await planes.takeOver(root);
await cluster.createStream("quorum", 3);
await cluster.ask("POST", "/v1/tenants/t1/namespaces/ns/streams", {
  ...{ stream: "leader", kind: "Stream", delivery: "AtLeastOnce", durable: true },
  ...{ shards: 3, consistency: "Leader", replication_factor: 3 },
});
await cluster.createCache("values");
await cluster.createStream("parents", 3);
await cluster.createStream("children", 3);
await using quorum = await Load.start(cluster, "quorum");
await using leader = await Load.start(cluster, "leader");
const jobs = isRecent ? new JobLoad(cluster, "parents", "children") : null;
const callers = [new CacheLoad(cluster, "values"), ...jobs === null ? [] : [jobs]];
const sinceMs = performance.now();

async function step(what: string, run: () => Promise<unknown>): Promise<void> {
  await run();
  await cluster.settled();
  await Promise.all([quorum.flows(), leader.flows(), ...callers.map((load) => load.flows(5))]);
  const failed = [
    ...[quorum, leader].flatMap((load) => load.failedSince(sinceMs)),
    ...callers.flatMap((load) => load.failed),
  ];
  assertEquals(failed.slice(0, 5), [], `${what}: ${failed[0]}\n${await cluster.describe()}`);
  const records = quorum.acks.length + leader.acks.length;
  print(`${what}: ${records} records, ${jobs?.completed ?? 0} jobs, no failed call`);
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
if (isRecent) {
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
}
await step("features finalized", async () => {
  for (const feature of (await cluster.ask("GET", "/v1/fleet/features")).supported) {
    await poll(() => cluster.ask("POST", `/v1/fleet/features/${feature}/finalize`, {}));
  }
});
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
