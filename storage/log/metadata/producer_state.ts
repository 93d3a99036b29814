// The idempotent producers of an open log: restored when it opens, saved when a segment is left
// (spec/storage.md §5.4). Rules: the records decide, the file only spares reading them; a file that
// speaks of records which the log has not got is removed, durably, before any can take their
// offsets.

import {
  decodeProducerSnapshot,
  encodeProducerSnapshot,
  snapshotFits,
} from "../../format/producer_snapshot.ts";
import type { ProducerSnapshot } from "../../format/producer_snapshot.ts";
import { ProducerTable } from "../../producers/producer_table.ts";
import { readDerived, removeDerived, saveDerived } from "./derived_file.ts";
import { observeLog } from "../log_read.ts";
import type { LogState } from "../log_state.ts";

/** Name of the file. */
export const PRODUCERS_FILE = "producers";

/**
 * Makes `state.producers` what the records lead to. `firstMark`: offset of the first record of the
 * active segment that carries a producer mark, or is a commit or a trim; `null`: there is none.
 * What had to be read of sealed segments is saved, so that it is read once.
 */
export async function openProducers(state: LogState, firstMark: number | null): Promise<void> {
  const snapshot = await readSnapshot(state);
  const { active, environment } = state;
  let from = state.base;
  let table = new ProducerTable();
  if (snapshot !== null) {
    from = snapshot.asOf;
    table = ProducerTable.restore(snapshot);
  } else if (from < active.base) environment.counters.producerStateRebuilds++;
  await observeLog(state, table, from, active.base);
  if (from < active.base) await save(state, table, active.base);
  if (firstMark !== null) await observeLog(state, table, Math.max(from, firstMark), active.next);
  table.forgetBelow(state.base);
  state.producers = table;
}

/** Saves what is known when a segment has just been left: everything below its end is sealed. */
export async function saveProducers(state: LogState): Promise<void> {
  if (state.producers !== null) await save(state, state.producers, state.active.base);
}

/** Removes the file, durably, when it covers records from offset `cut` on, which are to go. */
export async function removeProducersAfter(state: LogState, cut: number): Promise<void> {
  if (state.producers === null) return;
  const bytes = await readDerived(state, PRODUCERS_FILE);
  const snapshot = bytes === null ? null : decodeProducerSnapshot(bytes);
  if (snapshot !== null && snapshot.asOf < cut) return;
  await removeDerived(state, PRODUCERS_FILE);
}

/**
 * The snapshot on the disk, if it is one of this log; what is not is removed. Its offset is outside
 * its checksum, but it is one at which a segment was begun.
 */
async function readSnapshot(state: LogState): Promise<ProducerSnapshot | null> {
  const { environment: { warn }, label } = state;
  const bytes = await readDerived(state, PRODUCERS_FILE);
  if (bytes === null) return null;
  const snapshot = decodeProducerSnapshot(bytes);
  if (snapshot !== null && snapshotFits(snapshot, state.base, state.tail)) {
    const segments = [...state.sealed, state.active];
    if (segments.some(({ base }) => base === snapshot.asOf)) return snapshot;
  }
  const why = snapshot === null ? "is corrupt" : `is as of offset ${snapshot.asOf}`;
  warn?.(`${label}: the file of its producers ${why}; their state is read from the log`);
  await removeDerived(state, PRODUCERS_FILE);
  return null;
}

async function save(state: LogState, table: ProducerTable, asOf: number): Promise<void> {
  const bytes = encodeProducerSnapshot(table.snapshot(asOf));
  if (await saveDerived(state, PRODUCERS_FILE, bytes)) return;
  state.environment.counters.producerWriteFailures++;
}
