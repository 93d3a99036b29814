// Runs one fault-injection campaign (spec/cluster-tests.md §4.9): a cluster of processes, clients
// that record a history, a nemesis, and the checker. It fails on a violated guarantee, or if the
// cluster does not fully recover from a fault.

import type { History } from "../../history/entry.ts";
import { violationsOf } from "../../history/checker.ts";
import { Recorder } from "../../history/recorder.ts";
import type { Violation } from "../../history/violation.ts";
import { Random } from "../../simulation/random.ts";
import { ReplicatedCluster } from "../replication/replicated_cluster.ts";
import { NEMESES, Nemesis, type NemesisName, type Strike } from "./nemesis.ts";
import { MAX_ATTEMPTS } from "./queue_calls.ts";
import { Workload } from "./workload.ts";

export interface CampaignOptions {
  readonly nemesis: NemesisName;
  /** Reproduces the random choices, but not their timing. */
  readonly seed: number;
  /** How long to inject faults; `null` runs until each fault has been injected once. */
  readonly seconds: number | null;
  /** The transport between brokers; TCP by default. */
  readonly transport?: "tcp" | "quic";
  /** Called after each injected fault. */
  readonly onStrike?: (strike: Strike) => void;
}

export interface Campaign {
  readonly options: CampaignOptions;
  readonly strikes: readonly Strike[];
  readonly history: History;
  readonly violations: readonly Violation[];
  /** What failed to recover, with the cluster's state; `null` if everything did. */
  readonly failure: string | null;
}

export async function runCampaign(options: CampaignOptions): Promise<Campaign> {
  const { nemesis: name, seed, seconds, transport = "tcp", onStrike } = options;
  const strikes: Strike[] = [];
  const recorder = new Recorder(() => performance.now());
  const { brokers: ids, canBeSlow, hasControlGroup } = NEMESES[name];
  const settings = {
    brokers: { FELIX_GROUP_MAX_ATTEMPTS: `${MAX_ATTEMPTS}`, FELIX_INTERNAL_TRANSPORT: transport },
  };
  await using cluster = await ReplicatedCluster.start({
    ids,
    canBeSlow,
    hasControlGroup,
    hasShortTimeouts: true,
    settings,
  });
  await using workload = await Workload.start(cluster, recorder, seed);
  const nemesis = new Nemesis(cluster, name, new Random(seed), () => workload.probe());
  const untilMs = performance.now() + (seconds ?? Infinity) * 1000;
  const isOver = () =>
    seconds === null ? strikes.length >= nemesis.roundLength : performance.now() >= untilMs;
  let failure: string | null = null;
  let isWhole = false;
  try {
    // Stop early if a client has failed: the history may show why.
    while (!isOver() && workload.failure === null) {
      const strike = await nemesis.strike();
      strikes.push(strike);
      onStrike?.(strike);
    }
    await workload.finish();
    isWhole = true;
    if (workload.failure !== null) throw workload.failure.error;
  } catch (error) {
    failure = `${error}\n${await cluster.describe()}`;
  }
  const history = recorder.history();
  const violations = isWhole ? violationsOf(history) : [];
  return { options, strikes, history, violations, failure };
}
