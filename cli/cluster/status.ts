// `felix cluster status`: the state of members, brokers and shards, with suggested commands. It
// still reports when the control plane has no quorum or is unreachable.

import { ConnectionError, FelixError, InvalidArgumentError, TimeoutError } from "@felix/client";
import { AdminClient, AdminError } from "@felix/client/admin";
import type { AdminOptions, Balance, Finding } from "@felix/client/admin";
import { formatAddress } from "@felix/client/internal";
import { adminOptions } from "../admin/access.ts";
import { forScripts } from "../admin/command_forms.ts";
import type { Call } from "../call.ts";
import { size, table } from "../output/text.ts";
import { visible } from "../output/visible_text.ts";
import { currentCluster, openAdminDirectory } from "./admin_directory.ts";
import { machineOf } from "./directories.ts";
import { singleMachineCredentials } from "./stale_credentials.ts";
import { countsOf, verdictOf } from "./status_verdict.ts";
import type { ClusterState, MachineState } from "./status_verdict.ts";

const TIMEOUT_MS = 3000;

function hostOf(address: string): string {
  return URL.parse(address.includes("://") ? address : `https://${address}`)?.hostname ?? address;
}

/** Whether the error is an outage rather than a token or permission problem. */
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

/** Fetches the findings; `null` if there is no control plane, or it has no leader. */
function findingsAt(admin: AdminClient): Promise<readonly Finding[] | null> {
  return admin.findings().catch((error) => {
    if (isOutage(error) || (error instanceof AdminError && error.status === 404)) return null;
    throw error;
  });
}

/** The hosts of the administrator's directory that the cluster has removed, as a recovery does. */
async function removedHosts(call: Call, admin: AdminClient): Promise<string[]> {
  try {
    const { cluster } = await openAdminDirectory(call);
    const { machines } = (await currentCluster(admin, cluster)).cluster;
    return cluster.machines.filter((one) => !machines.includes(one))
      .map(({ host }) => hostOf(formatAddress(host, cluster.ports.api)));
  } catch (error) {
    // Other contexts have no list of machines.
    if (error instanceof InvalidArgumentError || isOutage(error)) return [];
    throw error;
  }
}

/** The credentials whose files list one machine, as far as the administrator's directory knows. */
async function staleCredentials(call: Call, admin: AdminClient): Promise<string[]> {
  try {
    return await singleMachineCredentials(call, admin, await openAdminDirectory(call));
  } catch (error) {
    if (error instanceof InvalidArgumentError || isOutage(error)) return [];
    throw error;
  }
}

async function observe(call: Call, options: AdminOptions): Promise<ClusterState> {
  const listed = await Promise.all([options.url].flat().map((url) => memberAt(options, url)));
  const serving = listed.filter(({ reason }) => reason === undefined);
  const best = serving.find(({ member }) => member === "leader") ?? serving[0];
  using admin = best && new AdminClient({ ...options, url: best.url });
  // A removed host that serves has been added again, with another copy of the directory.
  const removed = (admin === undefined ? [] : await removedHosts(call, admin))
    .filter((host) => !serving.some(({ url }) => hostOf(url) === host));
  const members = listed.filter(({ url }) => !removed.includes(hostOf(url)));
  const [nodes, report, findings] = await Promise.all([
    admin && Array.fromAsync(admin.nodes.list()),
    admin?.placement.replication(),
    admin && findingsAt(admin),
  ]).catch((error) => isOutage(error) ? [] as const : Promise.reject(error));
  const brokers = [...new Set(nodes?.map(({ node }) => machineOf(node.nodeId)))].map((name) => {
    const own = nodes!.map(({ node }) => node).filter(({ nodeId }) => machineOf(nodeId) === name);
    const workers = own.map(({ nodeId, status }) => ({ id: nodeId, state: status.lifecycle }));
    const { clientAddr, advertiseAddr } = own[0]!.spec;
    const host = hostOf(clientAddr ?? advertiseAddr);
    return { host, broker: workers[0]!, ...workers.length > 1 && { workers } };
  });
  const machines = members.map(({ url, ...member }): MachineState => {
    const host = hostOf(url);
    const at = brokers.findIndex((broker) => broker.host === host);
    return { host, ...member, broker: null, ...at >= 0 && brokers.splice(at, 1)[0] };
  });
  const alone = brokers.map((broker) => ({ ...broker, member: null }));
  return {
    machines: [...machines, ...alone],
    shards: report?.items ?? null,
    balance: report?.balance,
    findings: findings ?? null,
    removed,
    singleMachineCredentials: admin ? await staleCredentials(call, admin) : [],
  };
}

function workersText(workers: MachineState["workers"]): string {
  if (workers === undefined) return "";
  const live = workers.filter(({ state }) => state === "live").length;
  return `, ${live < workers.length ? `${live} of ` : ""}${workers.length} workers`;
}

function dataCells(balance: Balance | undefined, id: string | undefined): string[] {
  const own = balance?.machines.find(({ machine }) => machine === id);
  return own ? [`${own.replicas}`, size(own.bytes), size(own.shareBytes)] : ["-", "-", "-"];
}

function balanceLines(balance: Balance | undefined): string[] {
  if (balance === undefined) return [];
  const left = `about ${size(balance.remainingBytes)} left to move`;
  if (balance.state === "moving") return [`Balancing replicas, with ${left}.`];
  return balance.state === "paused" ? [`Balancing is paused, with ${left}.`] : [];
}

function findingJson({ nodeId, ...finding }: Finding): object {
  return { ...finding, node_id: nodeId };
}

/** A development broker answers 501 to what only a control plane serves. */
async function isDevelopmentBroker(
  options: AdminOptions,
  { machines }: ClusterState,
): Promise<boolean> {
  if (machines.length !== 1 || machines[0]!.member !== "not ready") return false;
  using admin = new AdminClient(options);
  return await admin.consensus().then(() => false, (error) => error.status === 501);
}

/** Prints the state of the cluster. @throws {FelixError} `unhealthy`, after printing */
export async function showStatus(call: Call): Promise<void> {
  const options = { ...await adminOptions(call, false), timeoutMs: TIMEOUT_MS, retries: 0 };
  const state = await observe(call, options);
  if (await isDevelopmentBroker(options, state)) {
    const json = {
      healthy: true,
      can_stop_machine: false,
      machines: [],
      shards: null,
      problems: [],
      notices: [],
    };
    return call.printLine(json, "A single development broker is running; it has no cluster.");
  }
  const { machines, shards, balance } = state;
  const { summary, problems, notices, canStopMachine } = verdictOf(state, call.offer([]));
  const counts = countsOf(state);
  const rows = machines.map(({ host, member, broker, workers }) => [
    host,
    member ?? "-",
    broker === null ? "-" : `${broker.id} ${broker.state}${workersText(workers)}`,
    broker === null
      ? "-"
      : `${shards?.filter(({ leader }) => machineOf(`${leader}`) === broker.id).length}`,
    ...dataCells(balance, broker?.id),
  ]);
  const head = ["HOST", "CONTROL PLANE", "BROKER", "SHARDS LED", "REPLICAS", "DATA", "EVEN SHARE"];
  const lines = [
    ...balanceLines(balance),
    ...problems.flatMap(({ code, problem, advice }) => [`* ${problem} [${code}]`, `    ${advice}`]),
    summary,
    ...notices.flatMap(({ code, problem, advice }) => [`- ${problem} [${code}]`, `    ${advice}`]),
  ];
  call.print(
    {
      healthy: problems.length === 0,
      can_stop_machine: canStopMachine,
      machines,
      shards: shards && counts,
      balance: forScripts(balance),
      problems: problems.map(findingJson),
      notices: notices.map(findingJson),
    },
    `${table(head, rows)}\n` +
      lines.map((line) => `${visible(line)}\n`).join(""),
  );
  if (problems.length === 0) return;
  throw new FelixError("unhealthy", {
    message: "the cluster needs attention",
    operation: "status",
  });
}
