// Cancels jobs in bulk and returns the step entries from which a client finds their children
// (spec/jobs.md §8). The client names those entries by markers, so the broker knows no format.
// Rule: no job is cancelled unless its marked entries are returned.

import { STEP_LIMITS } from "../journal/stored_steps.ts";
import type { JobSteps } from "../jobs/job_steps.ts";

const NEWLINE = 10;
const decoder = new TextDecoder();

export interface MarkedSteps {
  /** How many of the given jobs, from the first, were handled; at least one, if any was given. */
  readonly handled: number;
  /** For each cancelled job that has any: its entries whose first line contains a marker. */
  readonly steps: Uint8Array[][];
}

/**
 * Cancels the first jobs at `offsets`, as many as have one job's limit of step bytes between them.
 * `cancel` gets their number, and resolves to the offsets that are cancelled.
 * @throws {StorageError}
 */
export async function cancelWithSteps(
  stored: JobSteps,
  owner: string,
  offsets: readonly (number | null)[],
  markers: readonly string[],
  cancel: (count: number) => Promise<readonly number[]>,
): Promise<MarkedSteps> {
  const bytesOf = (offset: number | null): number =>
    offset === null || markers.length === 0 ? 0 : stored.bytesOf(owner, offset);
  const found = new Map<number, { bytes: number; steps: Uint8Array[] }>();
  const read = async (offset: number | null): Promise<void> => {
    const bytes = bytesOf(offset);
    if (bytes === 0 || bytes === found.get(offset!)?.bytes) return;
    const { steps } = await stored.read(owner, offset!, true);
    if (steps.length === 0) return;
    found.set(offset!, { bytes, steps: steps.filter((step) => isMarked(step, markers)) });
  };
  let handled = 0;
  for (let bytes = 0; handled < offsets.length; handled++) {
    bytes += bytesOf(offsets[handled]!);
    if (bytes > STEP_LIMITS.stepBytes && handled > 0) break;
  }
  // Read before the cancel, because the steps of many finished jobs may be deleted at once. Read
  // again those that a running job has saved meanwhile.
  await Promise.all(offsets.slice(0, handled).map(read));
  const cancelled = await cancel(handled);
  await Promise.all(cancelled.map(read));
  const steps = cancelled.map((offset) => found.get(offset)?.steps ?? []);
  return { handled, steps: steps.filter(({ length }) => length > 0) };
}

function isMarked(step: Uint8Array, markers: readonly string[]): boolean {
  const line = decoder.decode(step.subarray(0, Math.max(step.indexOf(NEWLINE), 0)));
  return markers.some((marker) => line.includes(marker));
}
