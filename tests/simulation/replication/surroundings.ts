// The simulation services that brokers and links use.

import type { Leadership, LogAnswer, LogRequest, ShardLogName } from "@felix/broker/replication";
import type { Random } from "../random.ts";

export interface Surroundings {
  readonly random: Random;
  readonly nowMs: number;
  /** The true wall clock. */
  readonly wallMs: number;
  /** Schedules `run` for `delayMs` from now. */
  after(delayMs: number, run: () => void): void;
  /** Delivers a request to a broker and returns its response, unless either is lost. */
  carry(
    from: string,
    to: string,
    sender: Leadership,
    request: ShardRequest,
    settle: (answer: LogAnswer) => void,
  ): void;
}

export type ShardRequest = LogRequest & { readonly log: ShardLogName };
