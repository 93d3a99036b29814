// The follower's side of read leases (spec/replication.md §9.6). Rule (P8): until a grant has
// expired or its holder has released it, this broker helps to elect no other leader of the shard.
// Grants are not persisted, so after a start it acts as if it had just granted one for every cache.

import type { Clocks, Later } from "./environment.ts";
import type { Leadership } from "./messages.ts";
import { GRANT_MS } from "./leading/read_lease.ts";
import { labelOf } from "./replica_setup.ts";
import type { ReplicatedShard } from "./replica_setup.ts";

/** The read leases that one broker has granted. They outlive its replicas and recreated caches. */
export class LeaseGrants {
  readonly #nowMs: Clocks["nowMs"];
  readonly #later: Later;
  /** When any read lease that this broker granted before restarting, and forgot, has expired. */
  readonly #unknownUntilMs: number;
  readonly #grants = new Map<string, { readonly holder: Leadership; readonly untilMs: number }>();
  /** Functions that each wake one pending `waitOut`. */
  readonly #sleepers = new Set<() => void>();
  #isStopped = false;

  constructor(nowMs: Clocks["nowMs"], later: Later) {
    this.#nowMs = nowMs;
    this.#later = later;
    this.#unknownUntilMs = nowMs() + GRANT_MS;
  }

  /**
   * Records a read lease granted to `holder`. It replaces any earlier grant, because `holder`
   * serves only after its predecessors' leases have ended.
   */
  grant(shard: ReplicatedShard, holder: Leadership): void {
    this.#grants.set(labelOf(shard), { holder, untilMs: this.#nowMs() + GRANT_MS });
  }

  /** Ends the read lease granted to `sender`, unless it was granted for a later generation. */
  release(shard: ReplicatedShard, sender: Leadership): void {
    const holder = this.#grants.get(labelOf(shard))?.holder;
    if (holder?.node !== sender.node || holder.generation > sender.generation) return;
    this.#grants.delete(labelOf(shard));
    this.#wake();
  }

  /** Whether a broker other than `candidate` may hold a lease from this one. */
  blocks(shard: ReplicatedShard, candidate: string): boolean {
    return this.#remainingMs(shard, candidate) > 0;
  }

  /** Waits until no read lease blocks `candidate`'s election; false if the broker stops first. */
  async waitOut(shard: ReplicatedShard, candidate: string): Promise<boolean> {
    while (!this.#isStopped && this.blocks(shard, candidate)) {
      await this.#sleep(Math.ceil(this.#remainingMs(shard, candidate)));
    }
    return !this.#isStopped;
  }

  /** Removes expired grants. */
  sweep(): void {
    const nowMs = this.#nowMs();
    for (const [label, { untilMs }] of this.#grants) {
      if (untilMs <= nowMs) this.#grants.delete(label);
    }
  }

  /** Ends every wait. */
  stop(): void {
    this.#isStopped = true;
    this.#wake();
  }

  #remainingMs(shard: ReplicatedShard, candidate: string): number {
    if (shard.kind !== "cache") return 0;
    const grant = this.#grants.get(labelOf(shard));
    const untilMs = grant === undefined || grant.holder.node === candidate ? 0 : grant.untilMs;
    return Math.max(untilMs, this.#unknownUntilMs) - this.#nowMs();
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        cancel();
        this.#sleepers.delete(wake);
        resolve();
      };
      const cancel = this.#later(delayMs, wake);
      this.#sleepers.add(wake);
    });
  }

  #wake(): void {
    for (const wake of this.#sleepers) wake();
  }
}
