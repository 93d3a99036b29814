// A job's output, live. Rule: a feed that is opened again continues at its cursor, without a gap.

import type { OutputItem } from "@felix/client";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { diagnose } from "../ui/diagnosis.ts";
import { type Feed, useFeed } from "../ui/feed.ts";
import { count } from "../ui/format.ts";
import { Badge, Card } from "../ui/layout.tsx";
import { Problem } from "../ui/states.tsx";
import { MAX_CHARACTERS, outputText, type Piece, pieceOf } from "./output_text.ts";
import { hasEnded, type Job, type Queue, refOf } from "./queue.ts";

type Item = OutputItem<Uint8Array>;

/** The feed stays open after the output's end, because `useFeed` would open it again. */
async function openOutput(queue: Queue, job: Job, after: string | null): Promise<Feed<Item>> {
  const handle = (await queue.handle()).job(refOf(job));
  const stop = new AbortController();
  const closed = Promise.withResolvers<void>();
  return {
    async *[Symbol.asyncIterator](): AsyncGenerator<Item> {
      yield* handle.output<Uint8Array>({ after, signal: stop.signal });
      await closed.promise;
    },
    close(): Promise<void> {
      stop.abort();
      closed.resolve();
      return closed.promise;
    },
  };
}

/** A card with the job's output; nothing if it has none. */
export function Output({ queue, job }: { queue: Queue; job: Job }): JSX.Element | null {
  const read = useMemo(() => ({ pieces: [] as Piece[], cursor: null as string | null }), []);
  const take = (item: Item): void => {
    if (item.type === "chunk") read.pieces.push(pieceOf(item.data));
    if (item.type === "discard") read.pieces.length = item.keep;
    read.cursor = item.cursor;
  };
  // The output of a dead job continues when the job is retried.
  const { isOpen, error } = useFeed(
    () => openOutput(queue, job, read.cursor),
    take,
    [job.finishedAt?.getTime()],
  );
  const { text, isCut } = useMemo(() => outputText(read.pieces), [read.cursor]);
  const hasFailed = error !== undefined && diagnose(error).kind !== "unsupported";
  if (read.pieces.length === 0 && !hasFailed) return null;
  return (
    <Card title="Output" tools={isOpen && !hasEnded(job.state) && <Badge tone="good">Live</Badge>}>
      {hasFailed && <Problem error={error} />}
      <div class="note">
        {isCut && <small>Only the last {count(MAX_CHARACTERS)} characters are shown.</small>}
        <div class="payload output" tabIndex={0}>
          <pre>{text}</pre>
        </div>
      </div>
    </Card>
  );
}
