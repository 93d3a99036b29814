// Findings about machines: Raft members, brokers, and their disks, clocks, certificates and
// versions (spec/controlplane.md §7.9). Pure. Rule: the last health report of a broker that is down
// is ignored.

import type { MemberStatus } from "@felix/raft";
import { machineOf } from "@felix/service";
import { BASELINE_FEATURES } from "@felix/service/internal";
import { offeredCommand } from "@felix/wire/internal";
import { CLOCK_TOLERANCE_MS } from "../leader/fleet_health.ts";
import type { NodeHealth } from "../model/node_schemas.ts";
import type { Node } from "../model/records.ts";
import type { PlacementInput } from "../placement/input.ts";
import { compareText } from "../placement/shard.ts";
import { isServing } from "../state/commands/node_commands.ts";
import { hostOf, listed, MIN_REDUNDANT, type Observation } from "./finding.ts";

const DAY_MS = 86_400_000;
/** Warn this long before a certificate expires, as the alert `FelixCertificateEnds` does. */
const EXPIRY_WARNING_MS = 14 * DAY_MS;
/** Silence after which a member is reported as unreachable; spans many Raft heartbeats. */
const MEMBER_SILENCE_MS = 5000;
const FREE_SPACE = "enlarge the volume, lower a stream's retention or delete a stream";

/** The Raft group as its leader sees it. */
export type Group = Pick<MemberStatus, "voters" | "learners" | "followers">;

/** Findings about the control plane's members; `group` is `null` if it runs without Raft. */
export function* memberFindings(group: Group | null): Generator<Observation> {
  const { voters = [], learners = [], followers = [] } = group ?? {};
  for (const member of [...voters, ...learners]) {
    const host = hostOf(member.address);
    const name = `control plane ${member.id} on ${host}`;
    const { silentMs = 0 } = followers.find(({ id }) => id === member.id) ?? {};
    if (silentMs > MEMBER_SILENCE_MS) {
      const problem = `the control plane's leader cannot reach ${name}`;
      const advice = `start it, or open ${member.address} to the other machines`;
      yield { code: "member_unreachable", host, problem, advice };
    } else if (learners.includes(member)) {
      const advice = `wait a moment, then read the log on ${host}`;
      yield { code: "member_joining", host, problem: `${name} does not vote yet`, advice };
    }
  }
  if (voters.length >= MIN_REDUNDANT) return;
  yield {
    code: "few_machines",
    problem: "the control plane has fewer than three members, and stops with any of them",
    advice: "to survive the loss of a machine, grow to three",
    command: "felix cluster add --hosts HOSTS",
  };
}

/** Findings about the brokers; `health` holds their last health reports, by id. */
export function* brokerFindings(
  { nodes, nowMillis, policy, paused, drained, impaired }: PlacementInput,
  health: ReadonlyMap<string, NodeHealth | undefined>,
): Generator<Observation> {
  // Report a silent broker before its registration expires, but tolerate one lost heartbeat.
  const maxSilenceMs = Math.max(2 * policy.heartbeatIntervalMs, policy.expiryTimeoutMs * 2 / 3);
  const isUp = (node: Node): boolean =>
    isServing(node) && nowMillis - node.status.last_heartbeat_at_millis <= maxSilenceMs;
  const running = nodes.filter(isUp);
  const runningMachines = new Set(running.map(({ node_id }) => machineOf(node_id)));
  const reported = new Set<string>();
  // Sort by id, so that a finding shared by a machine's workers is reported for the first one.
  for (const node of nodes.toSorted((a, b) => compareText(a.node_id, b.node_id))) {
    const { node_id, spec } = node;
    const host = hostOf(spec.client_addr ?? spec.advertise_addr);
    const name = `${node_id} on ${host}`;
    const found = isUp(node)
      ? [...ofRunning(node, name, health.get(node_id) ?? {}, nowMillis, paused)]
      : [ofStopped(node, name, runningMachines.has(machineOf(node_id)))];
    if (isUp(node) && node.status.lifecycle === "live" && drained?.has(node_id)) {
      found.push(ofLastResort(node, name));
    }
    if (isUp(node) && lacksBaseline(node)) found.push(ofOutdated(name));
    if (isUp(node) && impaired?.get(node_id) === "unsteady") found.push(ofUnsteady(name));
    for (const finding of found) {
      const key = `${machineOf(node_id)} ${finding.code}`;
      if (!reported.has(key)) yield { ...finding, node_id, host };
      reported.add(key);
    }
  }
  const hasNoMajority = ({ node_id }: Node) => health.get(node_id)?.clock?.offset_ms === null;
  if (running.length > 1 && running.length === nodes.length && running.every(hasNoMajority)) {
    yield {
      code: "clocks_disagree",
      problem: `the clocks of ${listed(running.map(({ node_id }) => machineOf(node_id)))} disagree`,
      advice: "check the time synchronization of every machine",
      command: "timedatectl status",
    };
  }
  const versions = Map.groupBy(
    running.map(({ node_id }) => node_id).filter((id) => health.get(id)?.version !== undefined),
    (id) => health.get(id)!.version!,
  );
  if (versions.size < 2) return;
  const each = [...versions].map(([version, ids]) => `${version} on ${listed(ids.map(machineOf))}`);
  yield {
    code: "versions_differ",
    problem: `brokers run different versions: ${each.join("; ")}`,
    advice: "finish the upgrade, one machine at a time",
  };
}

function lacksBaseline({ status }: Node): boolean {
  return BASELINE_FEATURES.some((name) => !status.features?.includes(name));
}

function ofOutdated(name: string): Observation {
  return {
    code: "broker_outdated",
    problem: `broker ${name} is older than 0.11.0, and cannot read all that newer brokers store`,
    advice: "stop it now, and start it with this release",
  };
}

function ofStopped({ node_id, status }: Node, name: string, isMachineUp: boolean): Observation {
  const hasLeft = status.lifecycle === "left";
  const problem = `broker ${name} ${hasLeft ? "has been stopped" : "sends no heartbeats"}`;
  if (isMachineUp) {
    const advice = "if its server is restarting or now has fewer workers, wait; otherwise read " +
      "its log and restart felix server there";
    return { code: "broker_down", problem, advice };
  }
  return {
    code: "broker_down",
    problem,
    advice: "read its log and start it; if it is permanently gone, remove it",
    command: offeredCommand(["cluster", "remove", machineOf(node_id)]),
  };
}

function ofUnsteady(name: string): Observation {
  return {
    code: "broker_unsteady",
    problem: `${name} has stopped responding repeatedly, and leads only what no other broker can`,
    advice: "check its network, memory and log; it gets its leaders back once it has been steady",
  };
}

/** Only a notice, because scripts that restart machines wait until the status has no warning. */
function ofLastResort({ node_id }: Node, name: string): Observation {
  return {
    code: "broker_last_resort",
    problem: `${name} has restarted since its drain, and gets only what no other broker can take`,
    advice: "to use it fully again",
    command: offeredCommand(["node", "activate", machineOf(node_id)]),
  };
}

function* ofRunning(
  { node_id, status }: Node,
  name: string,
  health: NodeHealth,
  nowMillis: number,
  isPaused: boolean,
): Generator<Observation> {
  if (status.lifecycle === "draining" && isPaused) {
    yield {
      code: "broker_draining",
      problem: `${name} is draining, but placement is paused`,
      advice: "to let its shards move",
      command: "felix placement resume",
    };
  } else if (status.lifecycle === "draining" && machineOf(node_id) !== node_id) {
    yield {
      code: "broker_draining",
      problem: `${name} is draining`,
      advice: "if its server now has fewer workers, wait until its shards have moved",
      command: "felix placement moves",
    };
  } else if (status.lifecycle === "draining") {
    yield {
      code: "broker_draining",
      problem: `${name} is draining`,
      advice: "remove it when its shards have moved, or keep it in use",
      command: offeredCommand(["node", "activate", node_id]),
    };
  }
  if (health.disk !== undefined) yield* ofDisk(name, health.disk);
  yield* ofSlowness(name, health);
  yield* ofMemory(name, health);
  const offsetMs = health.clock?.offset_ms ?? 0;
  if (health.clock?.is_wrong || Math.abs(offsetMs) > CLOCK_TOLERANCE_MS) {
    const amount = `${Math.round(Math.abs(offsetMs) / 1000)} s ${
      offsetMs > 0 ? "ahead" : "behind"
    }`;
    yield {
      code: "clock_wrong",
      problem: `the clock of ${name} is ${offsetMs === 0 ? "wrong" : amount}`,
      advice: "set that machine's clock, and check its time synchronization",
      command: "timedatectl status",
    };
  }
  for (const what of ["certificate", "ca"] as const) {
    const endMs = health[`${what}_expires_at_millis`];
    if (endMs === undefined || endMs - nowMillis >= EXPIRY_WARNING_MS) continue;
    const hasExpired = endMs <= nowMillis;
    yield {
      code: `${what}_${hasExpired ? "expired" : "expiring"}`,
      problem: `the ${what === "ca" ? "CA" : what} of ${name} ` +
        `${hasExpired ? "expired" : "expires"} on ${new Date(endMs).toISOString().slice(0, 10)}`,
      advice: what === "ca"
        ? "begin to replace the CA"
        : "issue a new one, and copy it to that machine",
      command: what === "ca" ? "felix cluster renew --ca add" : "felix cluster renew",
    };
  }
}

function* ofSlowness(
  name: string,
  { slow_fsync_ms, is_slow_from_load, slow_links = [] }: NodeHealth,
): Generator<Observation> {
  if (slow_fsync_ms !== undefined) {
    yield {
      code: "disk_slow",
      problem: `the disk of ${name} is slow: an fsync takes about ${slow_fsync_ms} ms`,
      advice: "check that volume's I/O limits and what else uses it, or replace it",
    };
  }
  if (is_slow_from_load) {
    yield {
      code: "disk_overloaded",
      problem: `${name} keeps its leaders, because they have made another disk slow too`,
      advice:
        "spread the busiest stream over more shards, read less from disk, or use faster disks",
    };
  }
  if (slow_links.length === 0) return;
  const peers = slow_links.map(({ node_id, delay_ms }) => `${node_id} (${delay_ms} ms)`);
  yield {
    code: "link_slow",
    problem: `the link from ${name} to ${listed(peers)} is slow`,
    advice: "wait if a replica is catching up; otherwise check the network and load of both ends",
  };
}

/** Raising a budget that has its default would only take the memory of the others. */
const MORE_MEMORY = "give the broker more memory (FELIX_MEMORY_BYTES)";
const MEMORY_ADVICE = {
  job: `retry or discard dead jobs, or drain delayed ones, or ${MORE_MEMORY}; ` +
    "if you have set FELIX_JOB_MEMORY_BYTES, raise that",
  key: `delete cache keys and counters, or ${MORE_MEMORY}; ` +
    "if you have set FELIX_KEY_MEMORY_BYTES, raise that",
};

/** Only notices, because the remedy may be a restart, which a warning would advise against. */
function* ofMemory(name: string, health: NodeHealth): Generator<Observation> {
  for (const what of ["job", "key"] as const) {
    const budget = health[`${what}_memory`];
    if (budget === undefined || budget.bytes <= 0.7 * budget.limit_bytes) continue;
    const percent = Math.floor(100 * budget.bytes / budget.limit_bytes);
    yield {
      code: `${what}_memory_low`,
      problem: `the ${what} memory of ${name} is ${percent} % used, so it may refuse new ${what}s`,
      advice: MEMORY_ADVICE[what],
    };
  }
}

function ofDisk(name: string, disk: NonNullable<NodeHealth["disk"]>): Observation[] {
  const { bytes, free_bytes, reserve_bytes, is_low } = disk;
  const free = `${Math.floor(free_bytes / 2 ** 20)} MiB free`;
  const found = (code: Observation["code"], state: string): Observation[] => [
    { code, problem: `the disk of ${name} ${state}`, advice: FREE_SPACE },
  ];
  if (is_low) return found("disk_full", `is full (${free}), so it refuses writes`);
  if (free_bytes < 2 * reserve_bytes) return found("disk_filling", `is nearly full (${free})`);
  return free_bytes < bytes / 10 ? found("disk_mostly_used", `is over 90 % used (${free})`) : [];
}
