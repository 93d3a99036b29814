// The real journal on a simulated disk, checked against its model. After a crash it must hold all
// durable records, plus a prefix of the write in flight.

import { isDeepStrictEqual } from "node:util";
import { Journal } from "@felix/raft";
import type { JournalRecord, MemberId, Restored, Snapshot } from "@felix/raft";
import { CRASH_SHAPES, SimulatedDisk } from "@felix/storage";
import type { Random } from "../random.ts";
import type { Volume } from "./volume.ts";
import { Violation } from "./witness.ts";

/** A power loss during a write happens within this many disk operations. */
const MAX_OPERATIONS = 8;

export class JournalOnDisk {
  #disk = new SimulatedDisk();
  #journal: Journal | null = null;

  constructor(readonly id: MemberId, readonly random: Random) {}

  /** Creates a journal on an empty disk. */
  async begin(journalId: string, records: readonly JournalRecord[]): Promise<void> {
    this.#disk = new SimulatedDisk();
    await (await this.#open(journalId)).write(records);
  }

  /** Makes `records` durable. */
  async write(records: readonly JournalRecord[]): Promise<void> {
    await this.#journal!.write(records);
  }

  /** Writes a snapshot's file, before its journal record is written. */
  async store(snapshot: Snapshot): Promise<void> {
    await this.#journal!.store(snapshot);
  }

  /** Cuts the power while `records` are written; `survived` gets those that were recovered. */
  async crash(
    records: readonly JournalRecord[],
    survived: (record: JournalRecord) => void,
    volume: Volume,
  ): Promise<void> {
    if (records.length > 0) {
      this.#disk.crashAfter(this.random.below(MAX_OPERATIONS));
      await this.#journal!.write(records).catch(() => {});
    }
    this.#disk = this.#disk.afterCrash(this.random.pick(CRASH_SHAPES));
    const { restored } = await this.#open(volume.journalId);
    let written = 0;
    while (!holds(volume, restored)) {
      if (written === records.length) {
        throw new Violation(`member ${this.id}: its journal is not what was written to it`);
      }
      survived(records[written++]!);
    }
  }

  async #open(journalId: string): Promise<Journal> {
    this.#journal = await Journal.open({
      disk: this.#disk,
      directory: "/raft",
      clusterId: "simulated",
      memberId: this.id,
      nowMicros: () => 0,
      newJournalId: () => journalId,
      segmentBytes: 4096,
    });
    return this.#journal;
  }
}

/** Whether the state recovered from the real journal equals that of the in-memory model. */
function holds(volume: Volume, restored: Restored): boolean {
  const model = volume.restored();
  return model.term === restored.term && model.vote === restored.vote &&
    model.entries.length === restored.entries.length && isDeepStrictEqual(model, restored);
}
