// Starts a leader generation in a log (spec/storage.md §11, spec/replication.md "Record where G
// begins"). It accepts the generation, adds it to the history and appends its start record,
// fsyncing each before the next. A crash leaves either all three or a history entry at the tail,
// which opening the log drops.

import { RecordKind } from "../format/record.ts";
import type { NewRecord } from "../format/record.ts";
import { StorageError } from "../storage_error.ts";
import type { LogState } from "./log_state.ts";

/** Writes one record; `next` is the offset after it. */
export type StageRecord = (record: NewRecord) => Staged | Promise<Staged>;
type Staged = { readonly next: number };

/**
 * Starts `generation` at the tail, unless it has begun, and returns its start offset. Throws
 * `stale_generation` if a newer one has begun. No other append may run.
 */
export async function beginGeneration(
  state: LogState,
  generation: number,
  stage: StageRecord,
): Promise<number> {
  const { generations } = state;
  await generations.accept(generation);
  const newest = generations.history.at(-1);
  if (newest !== undefined && newest.generation >= generation) {
    if (newest.generation === generation) return newest.start;
    const message = `${state.label}: generation ${newest.generation} has begun`;
    throw new StorageError("stale_generation", message);
  }
  const start = state.tail;
  await generations.label(start, [{ generation, start }]);
  const payload = new Uint8Array(8);
  new DataView(payload.buffer).setBigUint64(0, BigInt(generation));
  try {
    const { next } = await stage({ payload, kind: RecordKind.generationStart });
    await state.commits.wait(next);
  } catch (error) {
    // The start record was not written, or the log has failed, so drop the new generation.
    generations.forget();
    throw error;
  }
  return start;
}
