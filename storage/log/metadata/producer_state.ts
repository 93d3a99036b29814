// Restores a log's idempotent-producer state on open and saves it on each roll (spec/storage.md
// §5.4). The records are authoritative; the file only saves a scan. A file that covers records
// missing from the log is durably removed before their offsets are reused.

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

/** Name of the file that holds the idempotent-producer state. */
export const PRODUCERS_FILE = "producers";

/**
 * Rebuilds `state.producers` from the log. `firstMark` is the offset of the active segment's first
 * producer-batch, commit or trim record, or `null`. If sealed segments had to be scanned, the
 * result is saved so that they are scanned only once.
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

/** Saves the producer state just after a roll, when all records are in sealed segments. */
export async function saveProducers(state: LogState): Promise<void> {
  if (state.producers !== null) await save(state, state.producers, state.active.base);
}

/** Durably removes the saved producer state if it covers records from offset `cut` on. */
export async function removeProducersAfter(state: LogState, cut: number): Promise<void> {
  if (state.producers === null) return;
  const bytes = await readDerived(state, PRODUCERS_FILE);
  const snapshot = bytes === null ? null : decodeProducerSnapshot(bytes);
  if (snapshot !== null && snapshot.asOf < cut) return;
  await removeDerived(state, PRODUCERS_FILE);
}

/**
 * Reads the saved producer state if it matches this log; otherwise removes the file. The offset
 * that it covers is not checksummed, so a segment must start exactly there.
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
