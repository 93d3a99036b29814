// What brokers and links need of the simulated world.

import type { Leadership, LogAnswer, LogRequest, ShardLogName } from "@felix/broker/replication";
import type { Random } from "../random.ts";

/** Time, chance and the others. */
export interface Surroundings {
  readonly random: Random;
  /** Simulated time. */
  readonly nowMs: number;
  /** Runs something later. */
  after(delayMs: number, run: () => void): void;
  /** Carries a request to a broker and its answer back, if it can. */
  carry(
    from: string,
    to: string,
    sender: Leadership,
    request: ShardRequest,
    settle: (answer: LogAnswer) => void,
  ): void;
}

/** A request about one log of the shard. */
export type ShardRequest = LogRequest & { readonly log: ShardLogName };
