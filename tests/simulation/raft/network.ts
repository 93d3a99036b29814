// The simulated network between members. It delays, drops and duplicates messages, and links can be
// cut in one or both directions.

import type { MemberId, Message } from "@felix/raft";
import type { EventQueue } from "../event_queue.ts";
import type { Profile } from "./profile.ts";
import type { Random } from "../random.ts";

export class Network {
  readonly #cut = new Set<string>();
  /** Once set, no more faults are injected. */
  healed = false;

  constructor(
    readonly queue: EventQueue,
    readonly random: Random,
    readonly profile: Profile,
    readonly deliver: (message: Message) => void,
    readonly failed: (from: MemberId, to: MemberId) => void,
  ) {}

  /** Schedules the delivery of a message, or drops it. */
  send(message: Message): void {
    const { random, profile, healed } = this;
    const { from, to } = message;
    const lost = !healed && random.chance(profile.lost);
    if (lost || this.#cut.has(`${from}>${to}`)) {
      // Half the time, notify the sender that its message was lost.
      if (random.chance(0.5)) this.queue.after(300, () => this.failed(from, to));
      return;
    }
    this.#carry(message);
    if (!healed && random.chance(profile.doubled)) this.#carry(message);
  }

  /** Partitions the members; with `oneWay`, only messages from `side` are dropped. */
  partition(side: readonly MemberId[], others: readonly MemberId[], oneWay: boolean): void {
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

  #carry(message: Message): void {
    const { random, profile } = this;
    const late = !this.healed && random.chance(profile.late);
    const delayMs = late ? random.between(5, profile.latestMs) : random.between(0.1, 3);
    this.queue.after(delayMs, () => this.deliver(message));
  }
}
