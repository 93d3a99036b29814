// The final run of a job: the call of `onEnd`, which is the same job in the group `GROUP.end`.

import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { time } from "../ui/format.ts";
import { Badge, Card, Details } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Loaded } from "../ui/states.tsx";
import { finalGroupOf } from "./groups.ts";
import { hasEnded, isFinal, type Job, nameOf, type Queue, queueIn, refOf, TONES } from "./queue.ts";

const REFRESH_MS = 3000;

/** A card with the job's final run; nothing if its group has no `onEnd`. */
export function FinalRun({ queue, job }: { queue: Queue; job: Job }): JSX.Element | null {
  const scope = useScope();
  const { data: group } = useQuery(
    async () => await finalGroupOf(await scope.data(), queue.name, queue.group),
    [job.state],
    null,
  );
  if (!group) return null;
  return (
    <Card title="Final run">
      {hasEnded(job.state)
        ? <Run runs={queueIn(scope, queue.name, group)} job={job} />
        : <p class="note muted">It starts when the job has ended.</p>}
    </Card>
  );
}

function Run({ runs, job }: { runs: Queue; job: Job }): JSX.Element {
  const query = useQuery(
    async () => await (await runs.handle()).job(refOf(job)).info(),
    [refOf(job), job.finishedAt?.getTime()],
    REFRESH_MS,
    (run) => isFinal(run?.state),
  );
  return (
    <Loaded query={query}>
      {(run) =>
        // A job that was cancelled while it was delayed has no `finishedAt`.
        run === null || run.state === "expired" || (run.state === "cancelled" && !job.finishedAt)
          ? (
            <p class="note muted">
              None is stored. The job was cancelled while it was delayed, it ended before a worker
              had <code>onEnd</code>, or the run's outcome has expired.
            </p>
          )
          : (
            <Details
              of={{
                State: <Badge tone={TONES[run.state]}>{run.state}</Badge>,
                Attempts: run.attempts,
                Error: run.error,
                Finished: run.finishedAt && time(run.finishedAt),
                Run: <a href={runs.link("job", refOf(job))}>{nameOf(job)} in {runs.group}</a>,
              }}
            />
          )}
    </Loaded>
  );
}
