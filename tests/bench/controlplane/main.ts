// `deno task bench controlplane [STREAMS]`: measures API writes to three local control planes,
// serial and concurrent. Then measures a large catalog (default 100,000 streams): its creation
// time, its size, and how long a broker takes to catch up with it.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { CONTROL_GROUP, ReplicatedCluster } from "../../cluster/replication/replicated_cluster.ts";
import { metricIn } from "../../support/servers.ts";
import { poll } from "../../support/poll.ts";
import { Samples } from "../statistics.ts";

const STREAMS = Number(Deno.args[0] ?? 100_000);
const BATCH = 256;
const SECONDS = 5;
const PATH = "/v1/tenants/t1/namespaces/ns";

const stream = (name: string) => ({
  stream: name,
  kind: "Stream",
  shards: 1,
  consistency: "Leader",
  delivery: "AtLeastOnce",
  durable: false,
});

/** Creates one stream per request, with `inFlight` requests at a time. Returns rate and latency. */
async function changes(cluster: ReplicatedCluster, inFlight: number): Promise<string> {
  const samples = new Samples();
  const until = performance.now() + SECONDS * 1000;
  let count = 0;
  await Promise.all(Array.from({ length: inFlight }, async () => {
    while (performance.now() < until) {
      const begun = performance.now();
      await cluster.ask("POST", `${PATH}/streams`, stream(`s${inFlight}.${count++}`));
      samples.add(performance.now() - begun);
    }
  }));
  const { p50Ms, p99Ms } = samples.summary();
  const rate = `${Math.round(count / SECONDS)}/s`.padStart(8);
  return `${rate}  p50 ${p50Ms!.toFixed(1)} ms  p99 ${p99Ms!.toFixed(1)} ms`;
}

/** Resident memory of each control plane, in MiB. */
async function memory(cluster: ReplicatedCluster): Promise<string> {
  const pids = cluster.controlPlane.members.map(({ pid }) => pid).join(",");
  const { stdout } = await new Deno.Command("ps", { args: ["-o", "rss=", "-p", pids] }).output();
  const sizes = new TextDecoder().decode(stdout).trim().split(/\s+/);
  return `${sizes.map((size) => Math.round(Number(size) / 1024)).join(", ")} MiB`;
}

/** Times the export of a Raft member's whole state, which costs as much as building a snapshot. */
async function exported(cluster: ReplicatedCluster): Promise<string> {
  const directory = cluster.controlPlane.state;
  const { members, peerToken } = JSON.parse(await Deno.readTextFile(`${directory}/members.json`));
  const peers = members.map(({ id, raft }: { readonly id: number; readonly raft: number }) =>
    `${id}=127.0.0.1:${raft}`
  );
  const begun = performance.now();
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "--quiet", "-A", "felix.ts", "raft", "export", `${directory}/state`],
    env: {
      FELIX_RAFT_CLUSTER_ID: "local",
      FELIX_RAFT_PEER_TOKEN: peerToken,
      FELIX_RAFT_PEERS: peers.join(","),
    },
  }).output();
  if (!success) return new TextDecoder().decode(stderr).trim();
  const { size } = await Deno.stat(`${directory}/state`);
  return `${(size / 2 ** 20).toFixed(1)} MiB  ${seconds(begun)}`;
}

const seconds = (since: number) => `${((performance.now() - since) / 1000).toFixed(1)} s`;
const row = (what: string, figure: string) => console.log(what.padEnd(34), figure);

await using cluster = await ReplicatedCluster.start(CONTROL_GROUP);
for (const inFlight of [1, 64]) {
  row(`changes, ${inFlight} in flight`, await changes(cluster, inFlight));
}
row("memory before", await memory(cluster));
const begun = performance.now();
let next = 0;
await Promise.all(Array.from({ length: 4 }, async () => {
  while (next < STREAMS) {
    const from = next;
    next += BATCH;
    const names = Array.from({ length: Math.min(BATCH, STREAMS - from) }, (_, at) => from + at);
    const streams = names.map((at) => stream(`many.${at}`));
    await cluster.ask("POST", `${PATH}/resources`, { streams, caches: [] });
  }
}));
row(`${STREAMS} streams made`, seconds(begun));
const placed = async () => {
  const { metrics } = cluster.controlPlane.members[0]!;
  const page = await (await fetch(`${metrics}/metrics`)).text();
  return metricIn(page, "felix_shard_assignments") >= metricIn(page, "felix_streams_total");
};
const what = "a broker for every shard";
await poll(placed, { deadlineMs: 600_000, everyMs: 500, what });
row("every shard has a broker", seconds(begun));
row("memory after", await memory(cluster));
row("the whole state, exported", await exported(cluster));
const restarted = performance.now();
await cluster.brokers[0]!.restart();
row("a broker restarts and is ready", seconds(restarted));
