// The simulated network among brokers and the control plane. It delays and drops messages, and
// links can be cut in one or both directions.

import type { Profile } from "./profile.ts";
import type { Surroundings } from "./surroundings.ts";

export const CONTROL_PLANE = "control plane";

export class Network {
  readonly #cut = new Set<string>();
  /** Once set, no more faults are injected. */
  healed = false;

  constructor(readonly world: Surroundings, readonly profile: Profile) {}

  /** Runs `deliver` after a delay, unless the message is lost. */
  send(from: string, to: string, deliver: () => void): void {
    const { world, profile } = this;
    const { random } = world;
    const isLost = !this.healed && random.chance(profile.lost);
    if (isLost || !this.reaches(from, to)) return;
    const isLate = !this.healed && random.chance(profile.late);
    world.after(isLate ? random.between(5, 1500) : random.between(0.1, 2), deliver);
  }

  /** Whether a link works in this direction. */
  reaches(from: string, to: string): boolean {
    return !this.#cut.has(`${from}>${to}`);
  }

  /** Partitions `side` from `others`; with `oneWay`, only messages from `side` are dropped. */
  partition(side: readonly string[], others: readonly string[], oneWay: boolean): void {
    for (const a of side) {
      for (const b of others) {
        this.#cut.add(`${a}>${b}`);
        if (!oneWay) this.#cut.add(`${b}>${a}`);
      }
    }
  }

  heal(): void {
    this.#cut.clear();
  }
}
