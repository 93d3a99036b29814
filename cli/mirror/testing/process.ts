// One command of the mirror model, as a process that can be paused and killed. Rule: each of its
// requests takes a seeded time, and may fail, land late or lose its response.

import type { Random } from "../../../tests/simulation/random.ts";
import { FelixError } from "@felix/client";
import { SYSTEM_CLOCK } from "../cluster.ts";
import type { Clock, MirrorCluster, MirrorStream, ShardLog } from "../cluster.ts";

/** The longest pause, and the longest delay of a write. */
export const MAX_DELAY_MS = 15_000;

/** What lies between the processes and the clusters. */
export interface Network {
  readonly random: Random;
  /** The probability of a fault for each request. */
  faultRate: number;
  /** Is called when an append has been applied. */
  appended(by: Process, shard: number): void;
  /** Resolves at the next change of the source. */
  changed(): Promise<void>;
  trace(line: string): void;
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, Math.ceil(ms)));
}

export class Process {
  readonly #network: Network;
  #pausedUntilMs = 0;
  #isKilled = false;

  readonly clock: Clock = {
    nowMs: () => Date.now(),
    random: () => this.#network.random.next(),
    sleep: async (ms, signal) => {
      await SYSTEM_CLOCK.sleep(Math.ceil(ms), signal);
      await this.#running();
    },
  };

  constructor(readonly name: string, network: Network) {
    this.#network = network;
  }

  pause(): void {
    const ms = this.#network.random.below(MAX_DELAY_MS);
    this.#network.trace(`${this.name} pauses for ${ms} ms`);
    this.#pausedUntilMs = Date.now() + ms;
  }

  /** The requests that it has sent still arrive. */
  kill(): void {
    this.#network.trace(`${this.name} is killed`);
    this.#isKilled = true;
  }

  /** `cluster` as this process reaches it. */
  connect(cluster: MirrorCluster): MirrorCluster {
    const { saved } = cluster;
    return {
      stream: (name, signal = new AbortController().signal) =>
        this.#stream(cluster.stream(name), signal),
      saved: {
        names: () => this.#ask(() => saved.names()),
        get: (name) => this.#ask(() => saved.get(name)),
        putIf: (name, text, version) => this.#ask(() => saved.putIf(name, text, version)),
      },
    };
  }

  #stream(stream: MirrorStream, signal: AbortSignal): MirrorStream {
    return {
      routing: () => this.#ask(() => stream.routing()),
      create: (shards) => this.#ask(() => stream.create(shards)),
      shard: (index) => this.#shard(stream.shard(index), index, signal),
      groups: () => this.#ask(() => stream.groups()),
      startGroup: (group) => this.#ask(() => stream.startGroup(group)),
      caveats: (shards) => this.#ask(() => stream.caveats(shards)),
    };
  }

  #shard(log: ShardLog, shard: number, signal: AbortSignal): ShardLog {
    const network = this.#network;
    return {
      oldest: () => this.#ask(() => log.oldest()),
      tail: (from) => this.#ask(() => log.tail(from)),
      read: (from, limits) => {
        const maxRecords = Math.min(limits.maxRecords, network.random.pick([1, 3, 100]));
        return this.#ask(() => log.read(from, { ...limits, maxRecords }));
      },
      append: (at, batch) =>
        this.#ask(async () => {
          await log.append(at, batch);
          network.appended(this, shard);
        }),
      waitForRecord: async (next, maxMs) => {
        const ended = new AbortController();
        const timeout = SYSTEM_CLOCK.sleep(maxMs, AbortSignal.any([signal, ended.signal]));
        let isOver = false;
        timeout.then(() => isOver = true);
        while (!isOver && (await log.tail()).next === next) {
          await Promise.race([timeout, network.changed()]);
        }
        ended.abort();
        await this.#running();
      },
    };
  }

  async #ask<Result>(request: () => Promise<Result>): Promise<Result> {
    const { random, faultRate } = this.#network;
    const faults = ["refused", "late", "unanswered", "paused", "slow"] as const;
    const fault = random.chance(faultRate) ? random.pick(faults) : null;
    if (fault === "paused") this.pause();
    await this.#running();
    await sleep(1 + random.below(20));
    if (fault === "late") sleep(random.below(MAX_DELAY_MS)).then(request).catch(() => {});
    const isSent = fault !== "refused" && fault !== "late";
    const [outcome] = await Promise.allSettled(isSent ? [request()] : []);
    if (fault === "slow") await sleep(random.below(MAX_DELAY_MS));
    await this.#running();
    if (outcome === undefined || fault === "unanswered") {
      throw new FelixError("connection", { message: `${fault}`, operation: "test" });
    }
    if (outcome.status === "rejected") throw outcome.reason;
    return outcome.value;
  }

  /** Resolves when the process is not paused, and never once it is killed. */
  async #running(): Promise<void> {
    while (Date.now() < this.#pausedUntilMs) await sleep(this.#pausedUntilMs - Date.now());
    if (this.#isKilled) await new Promise(() => {});
  }
}
