// Injects faults in rounds. A round begins on a fully replicated cluster, applies one fault or two
// overlapping ones, heals them, and ends when every shard is served and in sync again.

import { LISTS } from "../../cluster/campaign/ground.ts";
import { sleep } from "../../support/poll.ts";
import type { Random } from "../random.ts";
import type { SimulatedCluster } from "./cluster.ts";
import { type FaultName, FAULTS } from "./faults.ts";
import { eventually, LIVENESS_MS } from "./workload/liveness.ts";
import { replicaDifference } from "./replicas.ts";
import type { Workload } from "./workload/workload.ts";

/** With several workers, `resize` is chosen this many times as often as any other fault. */
const RESIZE_WEIGHT = 4;

/** One round of faults, from the first injection until recovery. */
export interface Round {
  readonly faults: readonly FaultName[];
  readonly startMs: number;
  endMs: number;
}

export class Nemesis {
  readonly rounds: Round[] = [];
  readonly timeline: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #workload: Workload;
  readonly #random: Random;

  constructor(cluster: SimulatedCluster, workload: Workload, random: Random) {
    this.#cluster = cluster;
    this.#workload = workload;
    this.#random = random;
  }

  /** Runs rounds for `seconds`, choosing from the `faults` that apply to the profile. */
  async run(faults: readonly FaultName[], seconds: number): Promise<void> {
    const { replicas, workers } = this.#cluster.profile;
    const resizes = Array<FaultName>(workers > 1 ? RESIZE_WEIGHT : 0).fill("resize");
    const usable = faults.filter((name) => replicas >= 3 || !FAULTS[name].destroysData)
      .flatMap((name) => name === "resize" ? resizes : name);
    await this.#recover("before any fault");
    if (usable.length === 0) return await sleep(seconds * 1000);
    const endMs = performance.now() + seconds * 1000;
    while (performance.now() < endMs) await this.#round(usable);
  }

  async #round(usable: readonly FaultName[]): Promise<void> {
    const [cluster, random] = [this.#cluster, this.#random];
    const backups = new Map(cluster.brokers.map((broker) => [broker, broker.volume.snapshot()]));
    await sleep(random.between(500, 3000));
    const busyLeader = random.chance(0.35) ? await this.#loadOneStream() : null;
    const faults = [random.pick(usable), random.pick(usable)];
    const isAlone = faults.some((name) => FAULTS[name].destroysData || FAULTS[name].isExclusive);
    if (random.chance(0.7) || isAlone) faults.pop();
    const round = { faults, startMs: performance.now(), endMs: Infinity };
    this.rounds.push(round);
    let targets = [...cluster.brokers];
    const heals = [];
    for (const name of faults) {
      const target = targets.find(({ id }) => id === busyLeader) ?? random.pick(targets);
      targets = targets.filter(({ machine }) => machine !== target.machine);
      this.#note(`${name} ${target.id}`);
      const note = (text: string) => this.#note(`  ${text}`);
      const backup = backups.get(target)!;
      heals.push(await FAULTS[name].begin({ cluster, target, random, backup, note }));
      await sleep(random.next() * random.pick([100, 1000, 5000, 5000, 25_000]));
    }
    const isTolerated = faults.length === 1 && FAULTS[faults[0]!].isTolerated;
    if (isTolerated && cluster.profile.replicas >= 3 && random.chance(0.5)) {
      await this.#workload.probe(`no progress during ${faults}`);
      this.#note("every shard is served");
    }
    this.#note("heal");
    await Promise.all(heals.map((heal) => heal()));
    await this.#recover(`after ${faults.join(" and ")}`);
    round.endMs = performance.now();
    this.#note("recovered");
  }

  /** Puts a stream under heavy load that lasts into the next fault; returns its leader. */
  async #loadOneStream(): Promise<string> {
    const [list, leadMs] = [this.#random.pick(LISTS), this.#random.pick([100, 500, 2200])];
    const assignments = await this.#cluster.assignments();
    this.#workload.burst(list, leadMs + 300);
    await sleep(leadMs);
    return assignments.find(({ stream }) => stream === list)!.leader;
  }

  async #recover(when: string): Promise<void> {
    const cluster = this.#cluster;
    await this.#workload.probe(`no progress ${when}`);
    await eventually(
      `not fully replicated ${when}`,
      async () => await cluster.problem() ?? await replicaDifference(cluster, false),
      cluster.profile.restoreAfterMs < LIVENESS_MS ? cluster.profile.restoreAfterMs : 0,
    );
  }

  #note(text: string): void {
    this.timeline.push(this.#cluster.scheduler.trace("FAULT", text));
  }
}
