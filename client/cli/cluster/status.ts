// `felix cluster status`: what the members, brokers and shards are doing, and what to type about
// it. Rule: it still reports when the control plane has no majority or does not answer.

import { AdminClient } from "../../admin/admin_client.ts";
import type { AdminOptions } from "../../admin/admin_client.ts";
import { AdminError } from "../../admin/admin_error.ts";
import type { ShardCopies } from "../../admin/placement.ts";
import { ConnectionError, TimeoutError } from "../../failure/classes.ts";
import { FelixError } from "../../failure/felix_error.ts";
import { adminOptions } from "../admin/access.ts";
import type { Call } from "../call.ts";
import { table } from "../text.ts";
import { visible } from "../visible_text.ts";

/** One machine, as far as it could be seen. */
export interface MachineState {
  readonly host: string;
  /** `leader`, `follower`, `joining`, `not ready` or `unreachable`; `null`: it runs no member. */
  readonly member: string | null;
  /** Why its member is not ready, or was not reached. */
  readonly reason?: string;
  /** Its broker's id and lifecycle; `null`: none has registered. */
  readonly broker: { readonly id: string; readonly state: string } | null;
}

/** What was seen of a cluster. */
export interface ClusterState {
  readonly machines: readonly MachineState[];
  /** `null`: no member could list brokers and shards. */
  readonly shards: readonly ShardCopies[] | null;
}

/** Something that is wrong, and what to do about it. */
export interface Problem {
  readonly problem: string;
  readonly advice: string;
}

const TIMEOUT_MS = 3000;

/** What is wrong with a cluster; `felix` is the command with the flags that reach it. */
export function problemsOf({ machines, shards }: ClusterState, felix: string): Problem[] {
  const problems: Problem[] = [];
  const add = (problem: string, advice: string) => problems.push({ problem, advice });
  if (!machines.some(({ member }) => member === "leader" || member === "follower")) {
    add(
      "the control plane has no leader, so nothing can be created and no shard fails over",
      "start a majority of the servers; at a cluster's first start, all of them",
    );
  }
  for (const { host, member, reason, broker } of machines) {
    if (member === "unreachable") {
      add(
        `${host} does not answer: ${reason}`,
        `on ${host}: felix server DIR; if its disk is lost, copy its directory there again first`,
      );
    } else if (member === "not ready" || member === "joining") {
      add(`${host} is ${member}: ${reason}`, `wait a moment, then read the log on ${host}`);
    } else if (broker?.state === "draining") {
      add(`${broker.id} is draining`, `${felix} node activate ${broker.id} keeps it in use`);
    } else if (shards !== null && broker?.state !== "live") {
      add(`the broker on ${host} is not serving`, `wait a moment, then read the log on ${host}`);
    }
  }
  const { unavailable, lacking } = countsOf({ machines, shards });
  if (unavailable > 0) {
    add(`shards without a leader: ${unavailable}`, `${felix} shard list names their brokers`);
  }
  if (lacking > 0) {
    add(
      `shards with too few replicas: ${lacking}`,
      `${felix} placement replication --lacking; lost replicas are rebuilt after 5 minutes`,
    );
  }
  return problems;
}

/** A shard lacks replicas only if the cluster has machines for them. */
function countsOf({ machines, shards }: ClusterState) {
  const count = (test: (shard: ShardCopies) => boolean) => shards?.filter(test).length ?? 0;
  return {
    total: shards?.length ?? 0,
    unavailable: count(({ leader, unavailable }) => leader === null || unavailable === true),
    lacking: count(({ currentReplicas, desiredReplicas, halted = [], restoring }) =>
      currentReplicas < Math.min(desiredReplicas, machines.length) || halted.length > 0 ||
      restoring !== undefined
    ),
  };
}

function hostOf(address: string): string {
  return URL.parse(address.includes("://") ? address : `https://${address}`)?.hostname ?? address;
}

/** Whether the error says nothing about this caller's token or permissions. */
function isOutage(error: unknown): error is Error {
  return error instanceof ConnectionError || error instanceof TimeoutError ||
    (error instanceof AdminError && error.status >= 500);
}

async function memberAt(options: AdminOptions, url: string) {
  using open = new AdminClient({ ...options, url, token: "" });
  const { live, ready, reason = "" } = await open.health();
  const brief = reason.replace(/^\S+ cannot be reached: (client error \(Connect\): )?/, "");
  if (!ready) return { url, member: live ? "not ready" : "unreachable", reason: brief };
  try {
    using admin = new AdminClient({ ...options, url });
    const { id, role, voters } = await admin.consensus();
    if (!voters.some((voter) => voter.id === id)) {
      return { url, member: "joining", reason: "it does not vote yet" };
    }
    return { url, member: role === "leader" ? role : "follower" };
  } catch (error) {
    if (!isOutage(error)) throw error;
    return { url, member: "not ready", reason: error.message };
  }
}

async function observe(options: AdminOptions): Promise<ClusterState> {
  const members = await Promise.all([options.url].flat().map((url) => memberAt(options, url)));
  const serving = members.filter(({ reason }) => reason === undefined);
  const best = serving.find(({ member }) => member === "leader") ?? serving[0];
  using admin = best && new AdminClient({ ...options, url: best.url });
  const [nodes, report] = await Promise.all([
    admin && Array.fromAsync(admin.nodes.list()),
    admin?.placement.replication(),
  ]).catch((error) => isOutage(error) ? [] as const : Promise.reject(error));
  const brokers = (nodes ?? []).map(({ node: { nodeId, spec, status } }) => ({
    host: hostOf(spec.clientAddr ?? spec.advertiseAddr),
    broker: { id: nodeId, state: status.lifecycle },
  }));
  const machines = members.map(({ url, ...member }): MachineState => {
    const host = hostOf(url);
    const at = brokers.findIndex((broker) => broker.host === host);
    return { host, ...member, broker: at < 0 ? null : brokers.splice(at, 1)[0]!.broker };
  });
  const alone = brokers.map((broker) => ({ ...broker, member: null }));
  return { machines: [...machines, ...alone], shards: report?.items ?? null };
}

/** Prints the state of the cluster. @throws {FelixError} `unhealthy`, after printing */
export async function showStatus(call: Call): Promise<void> {
  const options = { ...await adminOptions(call, false), timeoutMs: TIMEOUT_MS, retries: 0 };
  const state = await observe(options);
  const { machines, shards } = state;
  const context = call.flags.text("context");
  const problems = problemsOf(state, context ? `felix --context ${context}` : "felix");
  const counts = countsOf(state);
  const rows = machines.map(({ host, member, broker }) => [
    host,
    member ?? "-",
    broker === null ? "-" : `${broker.id} ${broker.state}`,
    broker === null ? "-" : `${shards?.filter(({ leader }) => leader === broker.id).length}`,
  ]);
  const summary = machines.length >= 3
    ? "All is well."
    : "All is well. To survive the loss of a machine, grow to three: felix cluster add --hosts ...";
  const lines = problems.flatMap(({ problem, advice }) => [`* ${problem}`, `    ${advice}`]);
  call.print(
    { healthy: problems.length === 0, machines, shards: shards && counts, problems },
    `${table(["HOST", "CONTROL PLANE", "BROKER", "SHARDS LED"], rows)}\n` +
      (problems.length === 0 ? [summary] : lines).map((line) => `${visible(line)}\n`).join(""),
  );
  if (problems.length === 0) return;
  throw new FelixError("unhealthy", {
    message: "the cluster needs attention",
    operation: "status",
  });
}
