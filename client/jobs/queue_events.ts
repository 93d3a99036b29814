// Follows the state changes of a queue's jobs on all its shards (spec/jobs.md §9). A shard's next
// page is requested only after its previous page was consumed, and missed changes are reported as a
// gap.

import type { QueueEventPageMessage } from "@felix/wire";
import { guarded, outlast } from "../call/call_guard.ts";
import { positionId } from "./job_handle.ts";
import { pauseAfter, type QueueLink } from "./queue_link.ts";
import type { QueueEvent, QueueEvents } from "./queue_types.ts";
import { closingFirst } from "../internal/iterators.ts";

const WAIT_MS = 5000;

/** Subscribes to a queue's events; resolves once every shard is recording state changes. */
export async function followQueue(link: QueueLink, signal?: AbortSignal): Promise<QueueEvents> {
  const options = signal === undefined ? {} : { signal };
  const pages = await link.askAll("deno.queue_events", { wait_ms: 0 }, options);
  const stop = new AbortController();
  const close = (): void => stop.abort();
  signal?.addEventListener("abort", close, { signal: stop.signal });
  const events = closingFirst(readAll(link, pages.map(({ next }) => next), stop), close);
  return { [Symbol.asyncIterator]: () => events, close, [Symbol.dispose]: close };
}

async function* readAll(
  link: QueueLink,
  cursors: readonly string[],
  stop: AbortController,
): AsyncGenerator<QueueEvent> {
  const arrived: (() => [shard: number, page: QueueEventPageMessage])[] = [];
  let wake = (): void => {};
  stop.signal.addEventListener("abort", () => wake());
  const ask = (shard: number, after: string): void =>
    void read(link, shard, after, stop.signal).then(
      (page) => arrived.push(() => [shard, page]),
      (error) =>
        arrived.push(() => {
          throw error;
        }),
    ).then(() => wake());
  if (!stop.signal.aborted) cursors.forEach((after, shard) => ask(shard, after));
  try {
    while (!stop.signal.aborted) {
      if (arrived.length === 0) {
        await new Promise<void>((resolve) => wake = resolve);
        continue;
      }
      const [shard, { events, next, gap }] = arrived.shift()!();
      if (gap) yield { type: "gap" };
      for (const { state, id, offset, origin, at_ms } of events) {
        if (stop.signal.aborted) return;
        const type = state as Exclude<QueueEvent["type"], "gap">;
        yield { type, id: id ?? positionId(shard, offset!, origin), at: new Date(Number(at_ms)) };
      }
      ask(shard, next);
    }
  } finally {
    stop.abort();
  }
}

async function read(
  link: QueueLink,
  shard: number,
  after: string,
  signal: AbortSignal,
): Promise<QueueEventPageMessage> {
  const body = { after, wait_ms: WAIT_MS };
  const ask = () => link.ask(shard, "deno.queue_events", body, { signal }, signal);
  return await guarded(
    "queue.events",
    { signal },
    Infinity,
    (guard) => outlast(guard, ask, pauseAfter),
  );
}
