// The effects of the actions on jobs that depend on more than the job. Rules: each is read when
// its dialog opens, and until it is known, the text promises nothing and leaves out no warning.

import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { time } from "../ui/format.ts";
import { useQuery } from "../ui/query.ts";
import { finalGroupOf } from "./groups.ts";
import { type Job, type Queue, queueIn, refOf } from "./queue.ts";

const NEVER_HANDLED = "so onEnd never handles that ending";

/** When a job starts after "Run now". */
export function RunNowEffect({ queue, job }: { queue: Queue; job: Job }): JSX.Element {
  const { data: status } = useQuery(queue.status, []);
  const obstacles = [];
  if (job.waitsFor !== undefined) obstacles.push(`the job ${job.waitsFor} has to finish first`);
  if (status?.paused) obstacles.push("the queue is paused");
  if (status?.heldUntil) obstacles.push(`the queue is held until ${time(status.heldUntil)}`);
  if (obstacles.length > 0) {
    return <>It is due at once, but does not start yet: {obstacles.join(", and ")}.</>;
  }
  return <>It is due at once{status && ", and runs when a worker is free"}.</>;
}

/** Warns that retrying a dead job replaces its final run, if that is dead. */
export function FinalRunWarning({ queue, job }: { queue: Queue; job: Job }): JSX.Element | null {
  const scope = useScope();
  const { data: isDead } = useQuery(async () => {
    const group = await finalGroupOf(await scope.data(), queue.name, queue.group);
    if (group === undefined) return false;
    const runs = await queueIn(scope, queue.name, group).handle();
    return (await runs.job(refOf(job)).info())?.state === "dead";
  }, []);
  if (isDead === false) return null;
  if (isDead === undefined) return <>This replaces a dead final run, if the job has one.</>;
  return (
    <strong>
      Its final run is dead. This replaces that run,{" "}
      {NEVER_HANDLED}. To have it handled, retry the final run first.
    </strong>
  );
}

/** Warns that retrying all dead jobs replaces their dead final runs, if the queue has any runs. */
export function FinalRunsWarning({ queue }: { queue: Queue }): JSX.Element | null {
  const { data } = useScope();
  const { data: group } = useQuery(
    async () => await finalGroupOf(await data(), queue.name, queue.group) ?? null,
    [],
  );
  if (group === null) return null;
  if (group === undefined) return <>This replaces the dead final runs of these jobs, if any.</>;
  return (
    <strong>
      Retrying a job replaces a dead final run,{" "}
      {NEVER_HANDLED}. To have those handled, retry the dead runs in {group} first.
    </strong>
  );
}
