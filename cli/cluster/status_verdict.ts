// The verdict of `felix cluster status` (spec/operations.md §16). Pure. It shows the control
// plane's findings unchanged, adds its own observations, and prints "All is well" only if the
// control plane has checked that any one machine may be stopped.

import type { Balance, Finding, ShardCopies } from "@felix/client/admin";
import { offeredCommand } from "@felix/wire/internal";
import { withPlace } from "../output/text.ts";
import { machineOf } from "./directories.ts";

export interface MachineState {
  readonly host: string;
  /**
   * State of the machine's control-plane member: `leader`, `follower`, `joining`, `not ready` or
   * `unreachable`; `null` if the machine runs no member.
   */
  readonly member: string | null;
  /** Why the member is not ready or could not be reached. */
  readonly reason?: string;
  /** The id and lifecycle state of the machine's broker; `null` if none has registered. */
  readonly broker: { readonly id: string; readonly state: string } | null;
  /** All of the machine's brokers, if it has more than one. */
  readonly workers?: readonly NonNullable<MachineState["broker"]>[];
}

export interface ClusterState {
  readonly machines: readonly MachineState[];
  /** Replication status of each shard; `null` if no member could list brokers and shards. */
  readonly shards: readonly ShardCopies[] | null;
  /** The control plane's findings; `null` if no member could list them. */
  readonly findings: readonly Finding[] | null;
  readonly balance?: Balance | undefined;
  /** Hosts that the administrator's directory lists, although they were removed. */
  readonly removed?: readonly string[];
  /** Credentials whose secret was issued before the cluster grew beyond one machine. */
  readonly singleMachineCredentials?: readonly string[];
}

/** The result of the health check. The `advice` of each finding includes its command. */
export interface Verdict {
  /** Critical findings and warnings; any of them fails the command. */
  readonly problems: readonly Finding[];
  readonly notices: readonly Finding[];
  /** Whether any one machine may now be stopped. */
  readonly canStopMachine: boolean;
  readonly summary: string;
}

/** Codes of notices that keep `felix cluster status` from saying that a machine may be stopped. */
const LIMITS = ["few_machines", "few_replicas", "checks_incomplete"];

/** Evaluates a cluster's health. `felix` is the command prefix, with flags, to use in advice. */
export function verdictOf(state: ClusterState, felix: string): Verdict {
  const seen = [...ownFindings(state)];
  const isRepeated = ({ code, host }: Finding): boolean =>
    code.startsWith("member_") &&
    seen.some((own) => own.code.startsWith("member_") && own.host === host);
  const reported = state.findings?.filter((finding) => !isRepeated(finding));
  const withContext = (text: string) => withPlace(text, felix);
  const all = [...seen, ...reported ?? fallbackFindings(state)].map((finding): Finding => {
    const { advice, command } = finding;
    if (command === undefined) return { ...finding, advice: withContext(advice) };
    const full = withContext(command);
    return { ...finding, advice: `${withContext(advice)}: ${full}`, command: full };
  });
  const problems = all.filter(({ severity }) => severity !== "notice");
  const notices = all.filter(({ severity }) => severity === "notice");
  const canStopMachine = problems.length === 0 && !all.some(({ code }) => LIMITS.includes(code));
  const lacksMemory = notices.some(({ code }) => code.endsWith("_memory_low"));
  const summary = canStopMachine
    ? `${lacksMemory ? "Memory is running out" : "All is well"}. Any one machine may be stopped.`
    : problems.length === 0
    ? "No faults found, but stopping a machine may interrupt service."
    : "Fix these problems before you stop a machine.";
  return { problems, notices, canStopMachine, summary };
}

/**
 * The machines that should run a broker, but have none. Only `felix server`, whose brokers are
 * named `node-ID`, runs one beside every member; other control planes may have their own machines.
 */
function withoutBroker(machines: readonly MachineState[]): MachineState[] {
  const isServer = ({ member, broker }: MachineState): boolean =>
    member !== null && broker !== null && /^node-\d+$/.test(machineOf(broker.id));
  if (!machines.some(isServer)) return [];
  const hosts = new Set(machines.filter(({ broker }) => broker !== null).map(({ host }) => host));
  return machines.filter(({ host }) => !hosts.has(host));
}

/**
 * Counts shards by health. Missing replicas count only if the cluster has enough brokers to hold
 * them.
 */
export function countsOf(
  { machines, shards }: ClusterState,
): { total: number; unavailable: number; lacking: number } {
  const count = (test: (shard: ShardCopies) => boolean) => shards?.filter(test).length ?? 0;
  const registered = machines.filter(({ broker }) => broker !== null);
  const brokerCount = registered.length + withoutBroker(machines).length;
  return {
    total: shards?.length ?? 0,
    unavailable: count(({ leader, unavailable }) => leader === null || unavailable === true),
    lacking: count(({ currentReplicas, desiredReplicas, halted = [], restoring, outOfSync }) =>
      currentReplicas < Math.min(desiredReplicas, brokerCount) || halted.length > 0 ||
      restoring !== undefined || outOfSync !== undefined
    ),
  };
}

function warning(code: string, problem: string, advice: string): Finding {
  return { code, severity: "warning", problem, advice };
}

/** Problems found by querying each control plane member directly, such as a missing leader. */
function* ownFindings(state: ClusterState): Generator<Finding> {
  const { machines, shards, removed = [], singleMachineCredentials = [] } = state;
  if (shards === null || !machines.some(({ member }) => /^(leader|follower)$/.test(`${member}`))) {
    yield {
      code: "no_leader",
      severity: "critical",
      problem: "the control plane has no leader, so nothing can be created and no shard fails over",
      advice: "start a majority of the servers; at a cluster's first start, all of them. If a " +
        "majority is lost permanently, stop a surviving server and run felix cluster recover DIR",
    };
  }
  for (const host of removed) {
    const problem = `${host} was removed from the cluster, but credentials files still list it`;
    const advice = "keep its server off. felix cluster add updates the administrator's file, " +
      "and then felix credential rotate each of the others";
    yield { code: "machine_removed", severity: "notice", problem, advice, host };
  }
  for (const name of machines.length > 1 ? singleMachineCredentials : []) {
    yield {
      code: "credential_outdated",
      severity: "notice",
      problem: `the file of credential ${name} lists only the first machine, so its clients ` +
        "cannot start while that one is stopped",
      advice: "write a new file, and distribute it within an hour",
      command: offeredCommand(["credential", "rotate", name, { "grace-seconds": 3600 }]),
    };
  }
  if (shards !== null && machines.every(({ broker }) => broker === null)) {
    const advice = "start a broker; if one is running, wait a moment, then read its log";
    yield warning("broker_down", "no broker has registered", advice);
  }
  const lackingBroker = withoutBroker(machines);
  for (const machine of machines) {
    const { host, member, reason } = machine;
    const wait = `wait a moment, then read the log on ${host}`;
    if (member === "unreachable") {
      const advice = /expired/i.test(`${reason}`)
        ? "issue new certificates, and copy them to the machines: felix cluster renew"
        : `on ${host}: felix server DIR; if its disk is lost, copy its directory there again first`;
      yield {
        ...warning("member_unreachable", `${host} does not answer: ${reason}`, advice),
        host,
      };
    } else if (member === "not ready" || member === "joining") {
      const code = member === "joining" ? "member_joining" : "member_not_ready";
      yield { ...warning(code, `${host} is ${member}: ${reason}`, wait), host };
    } else if (shards !== null && lackingBroker.includes(machine)) {
      yield { ...warning("broker_down", `the broker on ${host} is not serving`, wait), host };
    }
  }
}

/** Findings derived from listings, for a control plane that reports none. */
function* fallbackFindings(state: ClusterState): Generator<Finding> {
  if (state.shards === null) return;
  for (const { host, broker } of state.machines) {
    if (broker === null || broker.state === "live") continue;
    const { id: nodeId } = broker;
    const found = broker.state === "draining"
      ? warning(
        "broker_draining",
        `${nodeId} is draining`,
        `to keep it: ${offeredCommand(["node", "activate", nodeId])}`,
      )
      : warning("broker_down", `the broker on ${host} is not serving`, "read its log and start it");
    yield { ...found, nodeId, host };
  }
  const { unavailable, lacking } = countsOf(state);
  if (unavailable > 0) {
    const problem = `shards without a leader: ${unavailable}`;
    const advice = "felix shard list names their brokers";
    yield { code: "shard_unavailable", severity: "critical", problem, advice };
  }
  if (lacking > 0) {
    yield warning(
      "replicas_missing",
      `shards with too few replicas: ${lacking}`,
      "felix placement replication --lacking; lost replicas are rebuilt after 5 minutes",
    );
  }
  yield {
    code: "checks_incomplete",
    severity: "notice",
    problem: "the control plane did not check replica lag, disks, clocks or certificates",
    advice: "try again; until then, check the replicas",
    command: "felix shard list",
  };
}
