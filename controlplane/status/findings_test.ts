// Which problems (findings) are reported for a cluster; a healthy one under load has none.

import { BASELINE_FEATURES } from "@felix/service/internal";
import { assert, assertEquals, assertMatch } from "@std/assert";
import { placedApi } from "../api/testing/placed_fixture.ts";
import { FleetHealth } from "../leader/fleet_health.ts";
import type { NodeHealth } from "../model/node_schemas.ts";
import { trackHandovers, trackTails } from "../placement/in_sync.ts";
import type { Handover, RecentTails } from "../placement/input.ts";
import { listReplication } from "../placement/listings.ts";
import { plan } from "../placement/plan.ts";
import { cacheOf, Cluster, streamOf } from "../placement/testing/placement_fixture.ts";
import type { Finding } from "./finding.ts";
import { type Evidence, findingsOf } from "./findings.ts";

const DAY_MS = 86_400_000;
const MIB = 2 ** 20;
const [ONE, TWO, THREE] = [1, 2, 3].map((id) => ({ id, address: `10.0.0.${id}:8444` }));
const GROUP = { voters: [ONE!, TWO!, THREE!], learners: [], followers: [] };

function healthy(brokers: readonly string[] = ["a", "b", "c"]) {
  const cluster = new Cluster(brokers);
  cluster.streams = [streamOf("orders", { replication_factor: 3, consistency: "Quorum" })];
  cluster.settle();
  cluster.report("orders");
  const found = (changes: Partial<Evidence> = {}): Finding[] =>
    findingsOf({
      input: cluster.input(),
      health: new Map(),
      group: GROUP,
      pendingFeatures: [],
      ...changes,
    });
  const codes = (changes?: Partial<Evidence>): string[] =>
    found(changes).map(({ code, node_id }) => node_id === undefined ? code : `${code} ${node_id}`);
  const [near, far] = cluster.at("orders").replicas as [string, string];
  return { cluster, found, codes, near, far };
}

Deno.test("an unreachable replica is reported, and its shard is under-replicated", () => {
  const { cluster, codes, near, far } = healthy();
  assertEquals(codes(), []);
  cluster.report("orders", { caught_up: [near], offsets: { [near]: 5000 } });
  let input = { ...cluster.input(), recentTails: trackTails(cluster.input()) };
  assertEquals(codes({ input }), ["replicas_unreported"], "a new leader has yet to reach it");
  input = { ...input, nowMillis: input.nowMillis + 5000 };
  input = { ...input, recentTails: trackTails(input) };
  assertEquals(codes({ input }), [`replica_unreachable ${far}`]);
  const [lacking] = listReplication(input, true).items;
  assertEquals(lacking?.out_of_sync, [{ node_id: far, reason: "unreachable" }]);
  cluster.wait(60_000);
  assertEquals(codes(), ["replicas_unreported"]);
  const halt = { reason: "diverged", generation: 1, since_millis: 0 } as const;
  cluster.report("orders", { halted: { [far]: halt } });
  assertEquals(codes(), [`replica_halted ${far}`]);
});

Deno.test("if a moving shard's leader sends no report, the advice is to pause placement", () => {
  const { cluster, found, near } = healthy();
  cluster.wait(60_000);
  const input = cluster.input();
  const assignments = input.assignments.map((each) => ({ ...each, successor: near }));
  assertMatch(found()[0]!.advice, /reach each other/);
  assertEquals(found({ input: { ...input, assignments } })[0]!.command, "felix placement pause");
});

Deno.test("rebalancing is no finding, unless a new leader stays silent", () => {
  const { cluster, codes } = healthy();
  cluster.streams = [
    streamOf("orders", { shards: 6, replication_factor: 3, consistency: "Quorum" }),
  ];
  cluster.settle();
  cluster.kill("a");
  cluster.settle();
  cluster.join("a");
  let handovers = new Map<string, Handover>();
  const input = () => ({ ...cluster.input(), handovers });
  for (const action of ["fence", "cut_over"]) {
    cluster.report("orders");
    const steps = plan(input());
    assert(steps.some((step) => step.action === action), action);
    handovers = trackHandovers(input(), steps);
    cluster.apply(steps);
    assertEquals(codes({ input: input() }), [], action);
  }
  cluster.wait(11_000);
  assertEquals(codes({ input: input() }), ["replicas_unreported"]);
});

Deno.test("a follower that keeps up with heavy load is in sync, and one that stalls is not", () => {
  const { cluster, codes, near, far } = healthy();
  let recentTails = new Map<string, RecentTails>();
  let tail = 5000;
  const second = (offsetOf: () => number): string[] => {
    cluster.wait(1000);
    tail += 200_000;
    const offsets = { [near]: tail, [far]: offsetOf() };
    cluster.report("orders", { leader_offset: tail, caught_up: [near], offsets });
    recentTails = trackTails({ ...cluster.input(), recentTails });
    return codes({ input: { ...cluster.input(), recentTails } });
  };
  assertEquals(second(() => tail - 50_000), [`replica_lagging ${far}`], "nothing is proved yet");
  for (let at = 0; at < 60; at++) assertEquals(second(() => tail - 50_000), []);
  const stalledAt = tail;
  for (let at = 0; at < 10; at++) second(() => stalledAt);
  assertEquals(second(() => stalledAt), [`replica_lagging ${far}`]);
});

Deno.test("disks, clocks, certificates and the CA are reported with their machine", () => {
  const { cluster: { nowMillis }, found } = healthy();
  const disk = (free: number, is_low = false): NodeHealth => ({
    disk: { bytes: 1000 * MIB, free_bytes: free * MIB, reserve_bytes: 20 * MIB, is_low },
  });
  const cases: [NodeHealth, string | undefined][] = [
    [disk(100), undefined],
    [disk(99), "disk_mostly_used"],
    [{ job_memory: { bytes: 69, limit_bytes: 100 } }, undefined],
    [{ job_memory: { bytes: 71, limit_bytes: 100 } }, "job_memory_low"],
    [disk(39), "disk_filling"],
    [disk(19, true), "disk_full"],
    [{ clock: { offset_ms: 5000, is_wrong: false } }, undefined],
    [{ clock: { offset_ms: -5001, is_wrong: false } }, "clock_wrong"],
    [{ clock: { offset_ms: null, is_wrong: true } }, "clock_wrong"],
    [{ certificate_expires_at_millis: nowMillis + 14 * DAY_MS }, undefined],
    [{ certificate_expires_at_millis: nowMillis + 13 * DAY_MS }, "certificate_expiring"],
    [{ certificate_expires_at_millis: nowMillis }, "certificate_expired"],
    [{ ca_expires_at_millis: nowMillis + DAY_MS }, "ca_expiring"],
    [{ ca_expires_at_millis: nowMillis - DAY_MS }, "ca_expired"],
  ];
  for (const [health, code] of cases) {
    const findings = found({ health: new Map([["b", health]]) });
    assertEquals(findings.map(({ code }) => code), code === undefined ? [] : [code]);
    for (const { problem } of findings) assertMatch(problem, / of b on 10\.0\.0\.1 /);
  }
});

Deno.test("the advice on low memory names the broker's memory before a single budget", () => {
  const full = { bytes: 71, limit_bytes: 100 };
  const health = new Map([["b", { job_memory: full, key_memory: full }]]);
  const findings = healthy().found({ health });
  assertEquals(findings.length, 2);
  for (const { advice } of findings) assertMatch(advice, /FELIX_MEMORY_BYTES.*if you have set/);
});

Deno.test("mixed versions and disagreeing broker clocks are reported", () => {
  const { found, codes } = healthy();
  const versions = new Map([["a", { version: "1" }], ["b", { version: "2" }]]);
  const findings = found({ health: versions, pendingFeatures: ["deno_0_12"] });
  assertEquals(findings.map(({ severity, code, command }) => [severity, code, command]), [
    ["notice", "versions_differ", undefined],
    ["notice", "feature_not_finalized", "felix feature finalize deno_0_12"],
  ]);
  const clock = { offset_ms: null, is_wrong: false };
  const health = new Map(["a", "b", "c"].map((id) => [id, { clock }]));
  assertEquals(codes({ health }), ["clocks_disagree"]);
});

Deno.test("a broker that has restarted since its drain is only a notice", () => {
  const { cluster, found, far } = healthy();
  cluster.drained.add(far);
  assertEquals(found().map(({ code, severity, command }) => [code, severity, command]), [
    ["broker_last_resort", "notice", `felix node activate ${far}`],
  ]);
});

Deno.test("lost brokers are reported, and a stuck shard comes with its remedy", () => {
  const { cluster, found, codes, near, far } = healthy();
  cluster.set("draining", [far]);
  assertEquals(codes(), [`broker_draining ${far}`]);
  cluster.set("live", [far], 11_000);
  assertEquals(codes(), [`broker_down ${far}`], "before placement has given it up");
  cluster.kill(far);
  assertEquals(codes(), [`broker_down ${far}`, "replicas_missing"]);
  cluster.kill(cluster.at("orders").leader);
  const [first] = found();
  assertEquals(first?.code, "shard_needs_operator");
  assert(first!.advice.endsWith(`felix shard abandon t1/ns/orders/0 --keep ${near}`));
});

Deno.test("unresponsive and non-voting Raft members are reported", () => {
  const { found } = healthy();
  const followers = [{ id: 2, match: 0, state: "probe", silentMs: 6000 }] as const;
  const group = { voters: [ONE!, TWO!], learners: [THREE!], followers };
  assertEquals(found({ group }).map(({ code, host }) => [code, host]), [
    ["member_unreachable", "10.0.0.2"],
    ["member_joining", "10.0.0.3"],
    ["few_machines", undefined],
  ]);
});

Deno.test("a durable stream configured with two replicas causes only a notice", () => {
  assertEquals(healthy(["a", "b"]).codes(), ["few_replicas"]);
  const { cluster, found, codes } = healthy();
  cluster.streams.push(streamOf("ticks", { durable: false }));
  assertEquals(codes(), ["shard_unavailable"]);
  cluster.settle();
  assertEquals(codes(), []);
  cluster.streams.push(streamOf("audit", { replication_factor: 2, consistency: "Quorum" }));
  cluster.settle();
  cluster.report("audit");
  assertEquals(found().map(({ severity }) => severity), ["notice"]);
  assertMatch(found()[0]!.problem, /1 shard of t1\/ns\/audit$/);
});

Deno.test("one replica on three machines is a warning that names the update", () => {
  const withSingles = (brokers: readonly string[]) => {
    const { cluster, found } = healthy(brokers);
    cluster.streams.push(streamOf("audit"));
    cluster.caches.push(cacheOf("hits"));
    cluster.settle();
    return found();
  };
  assertEquals(withSingles(["a", "b"]).map(({ code }) => code), ["few_replicas"]);
  const [finding, ...others] = withSingles(["a", "b", "c"]);
  assertEquals([finding?.code, finding?.severity, others], ["single_replica", "warning", []]);
  assertMatch(finding!.problem, /2 shards of t1\/ns\/audit, t1\/ns\/hits$/);
  assertMatch(finding!.advice, /felix stream update NAME --namespace NAMESPACE --repl/);
});

Deno.test("one replica in a cluster that does not replicate names the fleet feature", async () => {
  const { api, manager, viewer } = await placedApi(BASELINE_FEATURES);
  const node = { node_id: "n3", advertise_addr: "10.0.0.3:5001", region: "local" };
  await api.ask("POST /v1/nodes", manager, { ...node, features: BASELINE_FEATURES });
  const key = { tenant_id: "t1", namespace: "ns", stream: "a" };
  await api.store.write({ op: "patch_stream", key, patch: { replication_factor: 3 } });
  const items: Finding[] = (await api.ask("GET /v1/fleet/findings", viewer)).body.items;
  const singles = items.filter(({ code }) => code === "single_replica");
  assertEquals(singles.map(({ command }) => command), [
    "felix feature finalize replicated_streams",
  ]);
});

Deno.test("replicated streams and caches with Leader consistency are listed in a notice", () => {
  const { cluster, found } = healthy();
  const weak = { replication_factor: 3, consistency: "Leader" } as const;
  cluster.streams.push(streamOf("audit", weak), streamOf("ticks", { ...weak, durable: false }));
  cluster.caches.push(cacheOf("hits", weak));
  const finding = found().find(({ code }) => code === "leader_consistency");
  assertEquals(finding?.severity, "notice");
  assertMatch(finding!.problem, /: t1\/ns\/audit, t1\/ns\/hits$/);
});

Deno.test("streams and caches with an unfinished restore are reported", () => {
  const { cluster, found } = healthy();
  cluster.streams.push(streamOf("audit", { restoring: true }));
  cluster.caches.push(cacheOf("hits", { restoring: true }));
  assertEquals(found().map(({ code }) => code), ["restore_unfinished"]);
  assertMatch(found()[0]!.problem, /t1\/ns\/audit, t1\/ns\/hits$/);
});

Deno.test("the findings route and the metrics both reflect heartbeat reports", async () => {
  const { api, manager, viewer } = await placedApi([...BASELINE_FEATURES, "replicated_streams"]);
  const health = { ca_expires_at_millis: api.nowMs + DAY_MS };
  await api.ask("POST /v1/nodes/n2/heartbeat", manager, { incarnation: 1, health });
  const { body } = await api.ask("GET /v1/fleet/findings", viewer);
  const { items } = body as { items: Finding[] };
  assertEquals(items.map(({ code }) => code), ["ca_expiring", "few_machines", "few_replicas"]);
  assertEquals(api.options.status.figures().findings, items);
});

Deno.test("the age of the last complete backup is a notice, and no part of a backup", async () => {
  const { api } = await placedApi([...BASELINE_FEATURES, "replicated_streams"]);
  const owner = await api.token("ops", "rbac.policy.manage:cluster:*");
  const { status } = api.options;
  assertEquals(status.figures().backupAgeMs, undefined);
  await api.ask("POST /v1/backup/complete", owner, { elapsed_millis: 3 * DAY_MS });
  const { backupAgeMs, findings } = status.figures();
  const { severity, problem } = findings.find(({ code }) => code === "last_backup")!;
  assertEquals([backupAgeMs, severity], [3 * DAY_MS, "notice"]);
  assertEquals(problem, "the last complete backup began 3 days ago");
  const { body } = await api.ask("GET /v1/backup", owner);
  assertEquals(JSON.stringify(body).includes("last_backup"), false);
});

Deno.test("a compact stream is named once its shards on all brokers exceed 1 GiB", () => {
  const part = (stream: string) => ({ stream, bytes: 600 * MIB });
  const health = new Map([
    ["a", { compact_streams: [part("t/n/small"), part("t/n/large")] }],
    ["b", { compact_streams: [part("t/n/large")] }],
  ]);
  assertEquals(healthy().found({ health }).map(({ problem }) => problem), [
    "compact streams keep every record, and these have passed 1 GiB: t/n/large (1.2 GiB)",
  ]);
});

Deno.test("findings count a machine's workers as one machine, and report its failure once", () => {
  const workers = ["node-1.worker-2", "node-1", "node-2", "node-2.worker-2"];
  assertEquals(healthy(workers).codes(), ["few_replicas"]);
  const { cluster, codes, found } = healthy([...workers, "node-3"]);
  assertEquals(codes(), []);
  const down = () =>
    found().filter(({ code }) => code === "broker_down").map((one) => [one.node_id, one.command]);
  cluster.kill("node-1.worker-2");
  assertEquals(down(), [["node-1.worker-2", undefined]], "a running machine must not be removed");
  cluster.kill("node-1");
  assertEquals(down(), [["node-1", "felix cluster remove node-1"]]);
});

Deno.test("a machine has one vote on the cluster's time, however many workers it has", () => {
  const { nodes } = new Cluster(["node-1", "node-1.worker-2", "node-1.worker-3", "b", "c"]);
  const health = new FleetHealth(1000);
  for (const node_id of nodes.keys()) {
    const clock = { wall_millis: node_id.startsWith("node-1") ? DAY_MS : 0, is_wrong: false };
    health.hear({ node_id, incarnation: 1 }, { clock }, 0);
  }
  assertEquals(health.majority(nodes.values(), 0), { baseMs: 0, brokers: 2 });
});

Deno.test("a drain that waits for paused placement advises to resume it", () => {
  const { cluster, found, far } = healthy();
  cluster.set("draining", [far]);
  cluster.paused = true;
  const drain = found().find(({ code }) => code === "broker_draining");
  assertEquals(drain?.command, "felix placement resume");
});
