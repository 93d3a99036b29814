// A worker with `onEnd` (spec/jobs.md §13): a second worker takes the jobs of the group that has
// the final runs. Rule: the two stop together, and the failure of one is that of both.

import type { JobEntry } from "@felix/wire";
import { offeredCommand } from "@felix/wire/internal";
import type { GroupWorker } from "../groups/worker/worker_types.ts";
import type { CallOptions } from "../types.ts";
import type { JobCodec } from "../values/value_types.ts";
import { infoOf } from "./job_handle.ts";
import { QueueLink } from "./queue_link.ts";
import type { JobEnding } from "./queue_types.ts";

/** The final runs of the group `G` are the jobs of the group `G.end`. */
const SUFFIX = ".end";

/** Links to a queue's group and to that of its final runs, whose polls turn those runs on. */
export function linksWithEnd(link: QueueLink): { main: QueueLink; final: QueueLink } {
  const { jobs, scope, codec } = link;
  const enableOnEnd = (options: CallOptions) => link.askAll("deno.queue_on_end", {}, options);
  const main = new QueueLink(jobs, { ...scope, enableOnEnd }, codec);
  const final = new QueueLink(jobs, { ...scope, enableOnEnd, group: scope.group + SUFFIX }, codec);
  return { main, final };
}

/** The command that retries the final run of the job `id`. `final`: the link of the final runs. */
export function retryCommand(final: QueueLink, id: string): string {
  const { tenant, group, route: { name, namespace } } = final.scope;
  return `\`${offeredCommand(["job", "retry", name, id, { group, tenant, namespace }])}\``;
}

/** Converts the `ending` of a claimed final run. */
export function endingOf<Result>(codec: JobCodec, entry: JobEntry): JobEnding<Result> {
  const info = infoOf<unknown, Result>(codec, 0, entry);
  const { id: _id, ref: _ref, priority: _priority, ...ending } = info;
  return ending as JobEnding<Result>;
}

/** One worker for two. The final runs that `main` leaves when it stops wait for another worker. */
export function together(main: GroupWorker, final: GroupWorker): GroupWorker {
  const stop = async (): Promise<void> => {
    await Promise.all([main.stop(), final.stop()]);
  };
  const done = Promise.all([main.done, final.done].map((each) => each.finally(stop)));
  return {
    done: done.then(() => {}),
    stop,
    stats: () => main.stats(),
    [Symbol.asyncDispose]: stop,
  };
}
