// Supervises one broker of a development cluster. A broker that dies is restarted on the same
// ports; one that never served ends the whole launch with its exit code.

import type { Child, Supervisor } from "@felix/service";
import { removeIfThere } from "../process/files.ts";
import type { RunningBrokerInfo } from "./greeting.ts";

/** Restart delay, long enough to observe how the cluster copes without the broker. */
const AWAY_MS = 10_000;

/** A part of the cluster exited before it was ready, or refused a request. */
export class ClusterFailed extends Error {
  override readonly name = "ClusterFailed";
  readonly code = "cluster_failed";
}

export interface BrokerPlan {
  readonly id: string;
  /** Arguments of the `deno` executable. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The file that the broker writes once it is serving. */
  readonly file: string;
}

export interface RunningBroker {
  readonly id: string;
  /** Where clients reach it, `host:port`. */
  readonly addr: string;
  /** URL for browsers on this machine. */
  readonly webSocket?: string;
  /** Where Kafka clients reach it, `host:port`. */
  readonly kafka?: string;
  /** Base URL of metrics and probes. */
  readonly metrics: string;
  readonly pid: number;
}

/** Callbacks and options for broker restarts. */
export interface BrokerWatch {
  /** Prints a status line for the user. */
  readonly print: (line: string) => void;
  /** Called when a restarted broker is serving again. */
  readonly isBack: (broker: RunningBroker) => void;
  /** Restart delay; default 10 s. */
  readonly awayMs?: number;
}

/**
 * Starts a broker and resolves once it serves; then restarts it on every exit until shutdown.
 * @throws {ClusterFailed} if it exits without ever serving, which also stops the others
 */
export async function keepBroker(
  plan: BrokerPlan,
  processes: Supervisor,
  watch: BrokerWatch,
): Promise<RunningBroker> {
  const child = startBroker(plan, processes);
  const running = await servingBroker(plan, child);
  if (running === null) {
    processes.stop((await child.status).code);
    throw new ClusterFailed(`${plan.id} did not start; see its log`);
  }
  const env = { ...plan.env, ...portsOf(running) };
  void restartBroker({ ...plan, env }, child, processes, watch);
  return running;
}

async function restartBroker(
  plan: BrokerPlan,
  first: Child,
  processes: Supervisor,
  { print, isBack, awayMs = AWAY_MS }: BrokerWatch,
): Promise<void> {
  for (let child = first;;) {
    const { code, signal } = await child.status;
    if (processes.stopping.aborted) return;
    const how = signal === null ? `exit code ${code}` : signal;
    print(`${plan.id} exited (${how}); restarting in ${awayMs / 1000} s`);
    await processes.pause(awayMs);
    if (processes.stopping.aborted) return;
    child = startBroker(plan, processes);
    const running = await servingBroker(plan, child);
    if (running === null || processes.stopping.aborted) continue;
    print(`${plan.id} is back`);
    isBack(running);
  }
}

function startBroker({ args, env, file }: BrokerPlan, processes: Supervisor): Child {
  // A file left by a killed broker would name a process that no longer exists.
  removeIfThere(file);
  return processes.start(args, env);
}

/** Waits until the broker serves; `null` if it exits first. */
async function servingBroker(
  { id, file }: BrokerPlan,
  child: Child,
): Promise<RunningBroker | null> {
  const info = await child.read<RunningBrokerInfo>(file);
  if (info === null) return null;
  const { broker: addr, metrics, webSocket, kafka } = info;
  return {
    id,
    addr,
    ...(webSocket === undefined ? {} : { webSocket }),
    ...(kafka === undefined ? {} : { kafka }),
    metrics,
    pid: child.process.pid,
  };
}

/** Settings that pin a broker to its current ports. */
function portsOf({ addr, metrics, kafka }: RunningBroker): Record<string, string> {
  return {
    FELIX_QUIC_BIND: addr,
    FELIX_BROKER_METRICS_BIND: new URL(metrics).host,
    ...kafka !== undefined && { FELIX_KAFKA_LISTEN: kafka },
  };
}
