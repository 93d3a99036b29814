// One broker of a development cluster. Rules: one that dies is started again, on the ports that it
// had; one that has never served ends the whole launch with its exit code.

import type { Child, Supervisor } from "@felix/service";
import { removeIfThere } from "../process/files.ts";
import type { RunningBrokerInfo } from "./greeting.ts";

/** How long a broker stays away: long enough to see what the others do without it. */
const AWAY_MS = 10_000;

/** A part of the cluster exited before it was ready, or refused a request. */
export class ClusterFailed extends Error {
  override readonly name = "ClusterFailed";
  readonly code = "cluster_failed";
}

/** How a broker is started. */
export interface BrokerPlan {
  readonly id: string;
  /** Arguments of the `deno` executable. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Where it says that it serves. */
  readonly file: string;
}

/** A broker that serves, as `dev.json` lists it. */
export interface RunningBroker {
  readonly id: string;
  /** Where clients reach it, `host:port`. */
  readonly addr: string;
  /** URL for browsers on this machine. */
  readonly webSocket?: string;
  /** Base URL of metrics and probes. */
  readonly metrics: string;
  readonly pid: number;
}

/** What is done about the later lives of a broker. */
export interface BrokerWatch {
  /** Takes a line for the person who watches. */
  readonly say: (line: string) => void;
  /** It serves again. */
  readonly isBack: (broker: RunningBroker) => void;
  /** Default 10 s. */
  readonly awayMs?: number;
}

/**
 * Starts a broker, answers once it serves, and from then on starts it again whenever it has ended,
 * until all are to stop.
 * @throws {ClusterFailed} it has ended without ever serving: the others are stopped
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
    throw new ClusterFailed(`${plan.id} did not start; its log says why`);
  }
  const env = { ...plan.env, ...portsOf(running) };
  void restartBroker({ ...plan, env }, child, processes, watch);
  return running;
}

async function restartBroker(
  plan: BrokerPlan,
  first: Child,
  processes: Supervisor,
  { say, isBack, awayMs = AWAY_MS }: BrokerWatch,
): Promise<void> {
  for (let child = first;;) {
    const { code, signal } = await child.status;
    if (processes.stopping.aborted) return;
    const how = signal === null ? `exit code ${code}` : signal;
    say(`${plan.id} exited (${how}); restarting in ${awayMs / 1000} s`);
    await processes.pause(awayMs);
    if (processes.stopping.aborted) return;
    child = startBroker(plan, processes);
    const running = await servingBroker(plan, child);
    if (running === null || processes.stopping.aborted) continue;
    say(`${plan.id} is back`);
    isBack(running);
  }
}

function startBroker({ args, env, file }: BrokerPlan, processes: Supervisor): Child {
  // One of an earlier life that was cut off names a process that is gone.
  removeIfThere(file);
  return processes.start(args, env);
}

/** `null`: it has ended before it served. */
async function servingBroker(
  { id, file }: BrokerPlan,
  child: Child,
): Promise<RunningBroker | null> {
  const said = await child.read<RunningBrokerInfo>(file);
  if (said === null) return null;
  const { broker: addr, metrics, webSocket } = said;
  return {
    id,
    addr,
    ...(webSocket === undefined ? {} : { webSocket }),
    metrics,
    pid: child.process.pid,
  };
}

/** Settings that keep a broker where it is. */
function portsOf({ addr, metrics }: RunningBroker): Record<string, string> {
  return { FELIX_QUIC_BIND: addr, FELIX_BROKER_METRICS_BIND: new URL(metrics).host };
}
