// A web stream whose own queue counts among a client's holders (spec/client.md §15). Rule: `flush`
// and `close` of the client wait for every chunk that was written before them.

import type { Holder } from "../call/accepted_calls.ts";
import { Deque } from "../internal/deque.ts";
import { captureContext, type InContext } from "../runtime/tracing.ts";

interface Sink<Chunk> {
  write(chunk: Chunk): Promise<void>;
  close(): Promise<void>;
  abort(reason: unknown): Promise<void>;
}

interface Queued {
  readonly inContext: InContext;
  /** Made once the client waits for this chunk. */
  taken?: PromiseWithResolvers<void>;
}

/** Passes each chunk to `sink`, in the trace context in which it was written. */
export function queuedWritable<Chunk>(
  holders: Set<Holder>,
  sink: Sink<Chunk>,
): WritableStream<Chunk> {
  const queue = new Deque<Queued>();
  let newest: Queued;
  /** A stream that has ended discards what is written to it. */
  let hasEnded = false;
  const taken = (): Promise<void> => (newest.taken ??= Promise.withResolvers()).promise;
  const take = (): void => {
    queue.shift()?.taken?.resolve();
    if (queue.size === 0) holders.delete(taken);
  };
  const end = (): void => {
    hasEnded = true;
    while (queue.size > 0) take();
  };
  return new WritableStream<Chunk>({
    async write(chunk) {
      try {
        await queue.peek()!.inContext(() => sink.write(chunk));
      } catch (error) {
        end();
        throw error;
      }
      take();
    },
    close() {
      // The stream measures even a chunk that it refuses.
      end();
      return sink.close();
    },
    abort(reason) {
      end();
      return sink.abort(reason);
    },
  }, {
    // This is the only callback that runs inside the caller's `write()`, while its span is active.
    size() {
      if (hasEnded) return 1;
      newest = { inContext: captureContext() };
      queue.push(newest);
      holders.add(taken);
      return 1;
    },
  });
}
