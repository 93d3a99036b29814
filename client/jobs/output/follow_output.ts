// `JobHandle.output` (spec/jobs.md §14). Rule: an item's cursor names all bytes before it, so a
// reader that resumes gets exactly the rest, or else a discard of everything.

import type { JobEntry, OutputPart } from "@felix/wire";
import { type CallGuard, outlast } from "../../call/call_guard.ts";
import { JobError, StaleClaimError } from "../../errors/classes.ts";
import { pauseAfter, type QueueLink } from "../queue_link.ts";
import type { OutputItem } from "../queue_types.ts";
import { cursorOf, FrameReader, type Mark, START } from "./output_format.ts";
import { awaitOutput, readStored } from "./output_reads.ts";

/** How long one request waits for a delayed job. */
const DELAYED_MS = 5000;

/** A job as a reader of its output finds it. */
export interface OutputSource {
  readonly id: string;
  readonly link: QueueLink;
  /** Waits up to `waitMs` for a delayed job; `undefined` if the job is unknown. */
  find(waitMs: number): Promise<{ shard: number; entry: JobEntry } | undefined>;
}

/**
 * Yields a job's output after `from`, and then its end. Without `follows`, it waits for neither.
 * @throws {JobError} the job is unknown
 */
export async function* followOutput<Chunk>(
  source: OutputSource,
  from: Mark,
  follows: boolean,
  guard: CallGuard,
): AsyncGenerator<OutputItem<Chunk>> {
  const { id, link } = source;
  const unknown = () =>
    new JobError("unknown", { message: `job ${id} is unknown`, operation: "job.output" });
  const pause = follows ? pauseAfter : () => null;
  let found = await outlast(guard, () => source.find(0), pause);
  if (found === undefined) throw unknown();
  let frames = new FrameReader(from);
  if (found.entry.offset === undefined && from.position > 0) {
    // The cursor is that of an earlier job with this id.
    frames = new FrameReader();
    yield { type: "discard", keep: 0, cursor: cursorOf(START) };
  }
  while (found?.entry.state === "delayed") {
    if (!follows) return;
    found = await outlast(guard, () => source.find(DELAYED_MS), pause);
  }
  if (found?.entry.offset === undefined) {
    yield { type: "end", state: "cancelled", cursor: cursorOf(START) };
    return;
  }
  const job = { shard: found.shard, offset: found.entry.offset, origin: found.entry.origin };
  const { signal } = guard;
  const read = (): Promise<OutputPart | undefined> =>
    follows
      ? awaitOutput(link, job, frames.received, signal)
      : readStored(link, job, frames.received, { signal });
  for (;;) {
    const part = await outlast(guard, read, pause).catch((error) => {
      // The job's record was lost in a failover, or its queue was recreated.
      throw error instanceof StaleClaimError ? unknown() : error;
    });
    if (part === undefined) return;
    const { data, reset, state } = part;
    if (state === "unknown") throw unknown();
    if (reset) {
      frames = new FrameReader();
      yield { type: "discard", keep: 0, cursor: cursorOf(START) };
    }
    frames.add(data);
    for (let frame = frames.take(); frame !== null; frame = frames.take()) {
      guard.check();
      const cursor = cursorOf(frames.taken);
      if ("keep" in frame) yield { type: "discard", keep: frame.keep, cursor };
      else {
        const chunk = link.codec.decode(frame.data) as Chunk;
        yield { type: "chunk", data: chunk, ...frame.step && { step: frame.step }, cursor };
      }
    }
    if (state === undefined) continue;
    yield { type: "end", state, cursor: cursorOf(frames.taken) };
    return;
  }
}
