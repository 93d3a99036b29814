// Holds the cluster to what it promised (spec/cluster-tests.md §1.1). Rule: it knows only what
// clients were told and what brokers have on their disks.

import type { SegmentLog } from "@felix/storage";
import { readAll } from "../storage/history.ts";
import { textOf } from "./records.ts";

/** A promise that was not kept. */
export class Breach extends Error {
  override readonly name = "Breach";
}

/** What was acknowledged, and who led when. */
export class Witness {
  /** Text by offset. */
  readonly acknowledged = new Map<number, string>();
  readonly #openedBy = new Map<number, string>();
  /** Newest generation that has opened. */
  newest = 0;

  /** A client was told that a record is kept. */
  acked(offset: number, text: string): void {
    const known = this.acknowledged.get(offset);
    if (known !== undefined) {
      throw new Breach(`I2: ${text} and ${known} were both acknowledged at offset ${offset}`);
    }
    this.acknowledged.set(offset, text);
  }

  /** A broker takes writes at a generation. */
  async opened(broker: string, generation: number, log: SegmentLog): Promise<void> {
    const other = this.#openedBy.get(generation);
    if (other !== undefined && other !== broker) {
      throw new Breach(`I5: ${other} and ${broker} both opened generation ${generation}`);
    }
    this.#openedBy.set(generation, broker);
    if (generation < this.newest) return;
    this.newest = generation;
    await this.holdsAll(broker, log, new Map(this.acknowledged));
  }

  /** A broker of `generation` is sure that it led, at a time when `newest` had opened. */
  confirmed(broker: string, generation: number, newest: number): void {
    if (newest <= generation) return;
    throw new Breach(`I17: ${broker} spoke for generation ${generation} while ${newest} was open`);
  }

  /** Everything that was acknowledged is in a log, but for what retention took. */
  async holdsAll(
    broker: string,
    log: SegmentLog,
    acknowledged: ReadonlyMap<number, string> = this.acknowledged,
  ): Promise<void> {
    const held = await textsOf(log);
    for (const [offset, text] of acknowledged) {
      if (offset < log.base || held.get(offset) === text) continue;
      const instead = held.get(offset) ?? "nothing";
      throw new Breach(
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
