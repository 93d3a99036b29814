// The age of a group's oldest unfinished record. It costs a read of each shard that has a lag, so
// it is shown only on request.

import type { GroupDescription, StreamHandle } from "@felix/client";
import { CursorError } from "@felix/client/errors";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { useScope } from "../scope.ts";
import { diagnose } from "../ui/diagnosis.ts";
import { duration } from "../ui/format.ts";
import { useQuery } from "../ui/query.ts";
import type { Queue } from "./queue.ts";

const REFRESH_MS = 10_000;
/** A search for a filter's first match ends after half of this time. */
const READ_TIMEOUT_MS = 5000;

/** The earliest append time among the shards' first unfinished records; `Infinity` without any. */
async function oldestTimeMs(
  stream: StreamHandle,
  { shards, subjects }: GroupDescription,
): Promise<number> {
  let oldestMs = Infinity;
  for (const { shard, committed, tail, lag } of shards) {
    if (lag <= 0n) continue;
    const options = { shard, subjects, end: tail, maxRecords: 1, timeoutMs: READ_TIMEOUT_MS };
    const page = await stream.read({ ...options, from: committed ?? "earliest" }).catch((error) => {
      const isTrimmed = error instanceof CursorError && error.code === "cursor_too_old";
      if (!isTrimmed) throw error;
      return stream.read({ ...options, from: "earliest" });
    });
    oldestMs = Math.min(oldestMs, page.records[0]?.time?.getTime() ?? Infinity);
  }
  return oldestMs;
}

/** A button that is replaced by the age. */
export function OldestUnfinished({ queue }: { queue: Queue }): JSX.Element {
  const [isShown, setShown] = useState(false);
  if (isShown) return <Age queue={queue} />;
  return (
    <p>
      <button type="button" title="Of the oldest unfinished record" onClick={() => setShown(true)}>
        Show oldest age
      </button>
    </p>
  );
}

/** One line with the age, or a dash if all records are finished or the age is unknown. */
function Age({ queue }: { queue: Queue }): JSX.Element {
  const { data } = useScope();
  const load = async (): Promise<number | "forbidden"> => {
    const description = await (await queue.groupHandle()).describe();
    try {
      return await oldestTimeMs((await data()).stream(queue.name), description);
    } catch (error) {
      if (diagnose(error as Error).kind === "forbidden") return "forbidden";
      throw error;
    }
  };
  const { data: timeMs, error } = useQuery(load, [], REFRESH_MS, (last) => last === "forbidden");
  const isKnown = error === undefined && typeof timeMs === "number" && timeMs !== Infinity;
  const reason = timeMs === "forbidden" ? "It needs the permission stream.read" : error?.message;
  return (
    <p title={reason}>
      <span class="muted">Oldest unfinished:</span>{" "}
      {isKnown ? duration(Math.max(0, Date.now() - timeMs)) : "–"}
    </p>
  );
}
