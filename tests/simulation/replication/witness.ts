// Checks the cluster's guarantees (spec/cluster-tests.md §1.1), using only the acks that clients
// received and the contents of the brokers' disks.

import type { SegmentLog } from "@felix/storage";
import { readAll } from "../storage/history.ts";
import { textOf } from "./records.ts";

export class Violation extends Error {
  override readonly name = "Violation";
}

/** Tracks acknowledged records and the leader of each generation. */
export class Witness {
  /** The text of each acknowledged record, by offset. */
  readonly acknowledged = new Map<number, string>();
  readonly #openedBy = new Map<number, string>();
  /** Newest generation in which a leader has accepted writes. */
  newest = 0;

  acked(offset: number, text: string): void {
    const known = this.acknowledged.get(offset);
    if (known !== undefined) {
      throw new Violation(`I2: ${text} and ${known} were both acknowledged at offset ${offset}`);
    }
    this.acknowledged.set(offset, text);
  }

  /** Checks that a new leader is alone in its generation and has every acknowledged record. */
  async opened(broker: string, generation: number, log: SegmentLog): Promise<void> {
    const other = this.#openedBy.get(generation);
    if (other !== undefined && other !== broker) {
      throw new Violation(`I5: ${other} and ${broker} both opened generation ${generation}`);
    }
    this.#openedBy.set(generation, broker);
    if (generation < this.newest) return;
    this.newest = generation;
    await this.holdsAll(broker, log, new Map(this.acknowledged));
  }

  /**
   * Fails if `broker` confirmed its leadership of `generation` although a newer generation
   * (`newest`) had accepted writes before the confirmation was requested.
   */
  confirmed(broker: string, generation: number, newest: number): void {
    if (newest <= generation) return;
    throw new Violation(
      `I17: ${broker} confirmed generation ${generation} after ${newest} had accepted writes`,
    );
  }

  /** Checks that a log holds every acknowledged record that retention has not removed. */
  async holdsAll(
    broker: string,
    log: SegmentLog,
    acknowledged: ReadonlyMap<number, string> = this.acknowledged,
  ): Promise<void> {
    const held = await textsOf(log);
    for (const [offset, text] of acknowledged) {
      if (offset < log.base || held.get(offset) === text) continue;
      const instead = held.get(offset) ?? "nothing";
      throw new Violation(
        `I1: ${broker} has ${instead} at offset ${offset}, acknowledged was ${text}`,
      );
    }
  }
}

/** Records of a log by offset. */
export async function textsOf(log: SegmentLog): Promise<Map<number, string>> {
  const records = await readAll(log);
  return new Map(records.map((record) => [record.offset, textOf(record)]));
}
