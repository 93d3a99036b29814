// The in-flight limits and request loops of all loads. Other systems get as many bytes in flight as
// our client does, so that none waits for more round trips.

import type { AckedCell, IngestCell, LoadResult, ReplayCell } from "../cell.ts";
import { Samples } from "../statistics.ts";

/** Bytes of records in flight, as our client bounds them. */
const IN_FLIGHT_BYTES = 4 * 1024 * 1024;
/** Batches in flight at most: the broker's publish window. */
const MAX_BATCHES = 256;
/** Records in flight at most: as many batches of 64. */
const MAX_RECORDS = MAX_BATCHES * 64;
/** Time limit for another system: one that syncs every record could need an hour. */
const LONGEST_MS = 10_000;

/** Batches in flight of an ingest or replay cell, with ours and over bare QUIC. */
export function batchesInFlight({ payloadBytes, batch }: IngestCell | ReplayCell): number {
  return Math.min(MAX_BATCHES, Math.ceil(IN_FLIGHT_BYTES / ((payloadBytes + 1) * batch)));
}

/** Records in flight of a cell. */
export function recordsInFlight(cell: IngestCell | AckedCell): number {
  if (cell.kind === "acked") return cell.inFlight;
  return Math.min(MAX_RECORDS, Math.ceil(IN_FLIGHT_BYTES / (cell.payloadBytes + 1)));
}

/** Runs a peer's cell: calls of `add` until its records or its time are reached. */
export function runPeer(
  cell: IngestCell | AckedCell,
  add: () => Promise<unknown>,
): Promise<LoadResult> {
  const left = cell.kind === "acked" ? () => true : times(cell.records);
  const inTime = forDuration(cell.kind === "acked" ? cell.durationMs : LONGEST_MS);
  return keepInFlight(recordsInFlight(cell), (now) => inTime(now) && left(), add);
}

/** Runs an acked cell for `durationMs`: calls of `publish`, each for the records of one batch. */
export async function runAcked(
  { inFlight, batch = 1, ratePerSecond }: AckedCell,
  durationMs: number,
  publish: () => Promise<unknown>,
): Promise<LoadResult> {
  const result = ratePerSecond === undefined
    ? await keepInFlight(inFlight, forDuration(durationMs), publish)
    : await keepRate(ratePerSecond, durationMs, publish);
  const { completed, expected } = result;
  return { ...result, completed: completed * batch, expected: expected * batch };
}

/** Keeps `inFlight` calls running until `more` returns false; samples their durations. */
export async function keepInFlight(
  inFlight: number,
  more: (now: number) => boolean,
  call: (index: number) => Promise<unknown>,
  isRight: (answer: unknown) => boolean = () => true,
): Promise<LoadResult> {
  const samples = new Samples();
  const started = performance.now();
  let next = 0;
  let completed = 0;
  const worker = async (): Promise<void> => {
    for (let now = performance.now(); more(now);) {
      if (!isRight(await call(next++))) throw new TypeError("a wrong answer");
      completed++;
      const ended = performance.now();
      samples.add(ended - now);
      now = ended;
    }
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
  const elapsedMs = performance.now() - started;
  return { completed, expected: next, elapsedMs, ...samples.summary() };
}

/** Starts calls on a fixed schedule (open loop); samples the time from when each was due. */
export async function keepRate(
  perSecond: number,
  durationMs: number,
  call: () => Promise<unknown>,
): Promise<LoadResult> {
  const samples = new Samples();
  const expected = Math.ceil(perSecond * durationMs / 1000);
  const started = performance.now();
  const calls: Promise<void>[] = [];
  let completed = 0;
  while (calls.length < expected) {
    const due = started + calls.length * 1000 / perSecond;
    while (performance.now() < due) await new Promise((resolve) => setTimeout(resolve, 0));
    // A failed call is missing from `completed`, which voids the run.
    calls.push(
      call().then(() => {
        completed++;
        samples.add(performance.now() - due);
      }, () => {}),
    );
  }
  await Promise.all(calls);
  return { completed, expected, elapsedMs: performance.now() - started, ...samples.summary() };
}

/** True for `durationMs` milliseconds from now. */
export function forDuration(durationMs: number): (now: number) => boolean {
  const until = performance.now() + durationMs;
  return (now) => now < until;
}

/** True `total` times. */
export function times(total: number): () => boolean {
  let left = total;
  return () => left-- > 0;
}
