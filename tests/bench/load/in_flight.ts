// The in-flight limits and request loops of all loads. Other systems get as many bytes in flight as
// our client does, so that none waits for more round trips.

import type { AckedCell, IngestCell, LoadResult, ReplayCell } from "../cell.ts";
import { Samples } from "../statistics.ts";

/** Maximum payload bytes in flight; the same limit as in the Felix client. */
const IN_FLIGHT_BYTES = 4 * 1024 * 1024;
/** Maximum batches in flight: the broker's publish window. */
const MAX_BATCHES = 256;
/** Maximum records in flight: `MAX_BATCHES` batches of 64. */
const MAX_RECORDS = MAX_BATCHES * 64;
/** Time limit for a third-party system, which could need an hour if it fsyncs every record. */
const LONGEST_MS = 10_000;

/** Number of batches to keep in flight for ingest or replay, both for Felix and for bare QUIC. */
export function batchesInFlight({ payloadBytes, batch }: IngestCell | ReplayCell): number {
  return Math.min(MAX_BATCHES, Math.ceil(IN_FLIGHT_BYTES / ((payloadBytes + 1) * batch)));
}

export function recordsInFlight(cell: IngestCell | AckedCell): number {
  if (cell.kind === "acked") return cell.inFlight;
  return Math.min(MAX_RECORDS, Math.ceil(IN_FLIGHT_BYTES / (cell.payloadBytes + 1)));
}

/** Measures a third-party system: calls `add` until the record count or time limit is reached. */
export function runPeer(
  cell: IngestCell | AckedCell,
  add: () => Promise<unknown>,
): Promise<LoadResult> {
  const left = cell.kind === "acked" ? () => true : times(cell.records);
  const inTime = forDuration(cell.kind === "acked" ? cell.durationMs : LONGEST_MS);
  return keepInFlight(recordsInFlight(cell), (now) => inTime(now) && left(), add);
}

/** Measures acked publishes for `durationMs`; each `publish` call counts as `batch` records. */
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
async function keepRate(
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
    // Ignore a failed call here: it is missing from `completed`, which invalidates the run.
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

/** Returns a predicate that is true for the next `durationMs` milliseconds. */
export function forDuration(durationMs: number): (now: number) => boolean {
  const until = performance.now() + durationMs;
  return (now) => now < until;
}

/** Returns a predicate that is true for its first `total` calls. */
export function times(total: number): () => boolean {
  let left = total;
  return () => left-- > 0;
}
