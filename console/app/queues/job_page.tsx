// One job: what it waits for, its data, output, timeline, children and final run. It refreshes
// until the job ends.

import type { JSX } from "preact";
import { type Scope, useScope } from "../scope.ts";
import { ifOffered } from "../ui/diagnosis.ts";
import { count, duration, percentOf, time } from "../ui/format.ts";
import { Badge, Card, Details, Heading } from "../ui/layout.tsx";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { FinalRun } from "./final_run.tsx";
import { followedGroupOf } from "./groups.ts";
import { JobActions, SendValue } from "./job_actions.tsx";
import { Children } from "./job_children.tsx";
import { Output } from "./job_output.tsx";
import { Timeline, Waits } from "./job_timeline.tsx";
import { hasEnded, isFinal, type Job, nameOf, type Queue, queueIn, refOf, TONES } from "./queue.ts";
import { StoppageNote } from "./stoppage.tsx";
import { firstStartOf, lastRunMs, pauseOf, waitsOf } from "./timeline.ts";

/** A job; in a group of final runs, its run and the queue that has the job itself. */
interface Found {
  readonly job: Job | null;
  readonly followed?: Queue;
}

async function findJob(scope: Scope, queue: Queue, id: string): Promise<Found> {
  const read = async () => await (await queue.handle()).job(id).info({ steps: true });
  const follows = await followedGroupOf(await scope.data(), queue.name, queue.group);
  if (follows === undefined) return { job: await read() };
  const followed = queueIn(scope, queue.name, follows);
  // Brokers report the final run of a job that has not ended as waiting or delayed.
  const own = await ifOffered((await followed.handle()).job(id).info());
  const isEarly = own !== null && !hasEnded(own.state);
  return { job: isEarly ? null : await read(), followed };
}

/** The page of one job. `id` is the job's id or `ref`. */
export function JobPage(
  { name, group, id }: { name: string; group: string; id: string },
): JSX.Element {
  const scope = useScope();
  const queue = queueIn(scope, name, group);
  const query = useQuery(
    () => findJob(scope, queue, id),
    [],
    3000,
    ({ job }) => isFinal(job?.state),
  );
  const { job: found, followed } = query.data ?? {};
  const waits = found ? waitsOf(found, Date.now()) : [];
  // A wait for a value has a button of its own.
  const offersSend = found && !isFinal(found.state) &&
    !waits.some(({ kind }) => kind === "wait");
  return (
    <>
      <Heading
        title={`${followed ? "Final run of" : "Job"} ${found ? nameOf(found) : id}`}
        state={found && (
          <Badge tone={TONES[found.state]}>{found.replacedBy ? "replaced" : found.state}</Badge>
        )}
        parent={{ title: `${name} / ${group}`, href: queue.link(found?.state ?? "") }}
      >
        {offersSend && <SendValue queue={queue} job={found} onDone={query.reload} />}
        {found && <JobActions key={refOf(found)} queue={queue} job={found} onDone={query.reload} />}
      </Heading>
      {found && awaitsStart(found) && <QueueStoppage queue={queue} />}
      <Loaded query={query}>
        {({ job }) =>
          job === null
            ? (
              <Empty
                title={followed ? "No such final run" : "No such job"}
                advice={followed
                  ? "Check the ID. A final run starts when its job has ended."
                  : "Check the ID. A finished job is only known until its result expires."}
              />
            )
            : (
              <>
                {waits.length > 0 && (
                  <Waits queue={queue} job={job} waits={waits} onDone={query.reload} />
                )}
                <div class="columns">
                  <Contents job={job} />
                  <div class="stack">
                    <Summary queue={queue} job={job} followed={followed} />
                    {!followed && <FinalRun queue={queue} job={job} />}
                  </div>
                </div>
                {!followed && <Output key={refOf(job)} queue={queue} job={job} />}
                <Timeline queue={queue} job={job} waits={waits} onDone={query.reload} />
                {job.calls?.map((call) =>
                  call.kind === "children" && call.count > 0 &&
                  <Children key={call.idPrefix} queue={queue} parent={refOf(job)} call={call} />
                )}
              </>
            )}
      </Loaded>
    </>
  );
}

function awaitsStart({ state }: Job): boolean {
  return !hasEnded(state) && state !== "active";
}

/** Says why the job's queue starts no job, if it is paused or held. */
function QueueStoppage({ queue }: { queue: Queue }): JSX.Element | null {
  const { data } = useQuery(queue.status, [], 3000);
  return data ? <StoppageNote of={data} /> : null;
}

function Summary(
  { queue, job, followed }: { queue: Queue; job: Job; followed: Queue | undefined },
): JSX.Element {
  const scope = useScope();
  const { parent, waitsFor, replacedBy, progress, addedAt, dueAt, finishedAt } = job;
  const firstStart = firstStartOf(job);
  const tookMs = lastRunMs(job);
  return (
    <Card title="Details">
      <Details
        of={{
          Progress: progress === undefined ? undefined : <Progress value={progress} />,
          Error: pauseOf(job) ? undefined : job.error ?? job.resultError,
          Job: followed && (
            <a href={followed.link("job", refOf(job))}>{nameOf(job)} in {followed.group}</a>
          ),
          Name: job.name,
          Key: job.key,
          Parent: parent && (
            <a
              href={queueIn(scope, parent.queue, parent.group, parent.namespace).link(
                "job",
                parent.id,
              )}
            >
              {parent.id} in {parent.queue}
            </a>
          ),
          "Waits for": waitsFor && <a href={queue.link("job", waitsFor)}>{waitsFor}</a>,
          "Replaced by": replacedBy && <a href={queue.link("job", replacedBy)}>{replacedBy}</a>,
          Reference: job.ref,
          Priority: job.priority,
          Attempts: job.attempts,
          Added: addedAt && time(addedAt),
          Started: firstStart && time(firstStart),
          [job.state === "parked" ? "Wakes by" : "Due"]: dueAt && time(dueAt),
          Finished: finishedAt && time(finishedAt),
          "Last run took": tookMs === undefined ? undefined : duration(tookMs),
        }}
      />
    </Card>
  );
}

/** Shows a job's progress. A number from 0 to 100 is drawn as a bar. */
function Progress({ value }: { value: unknown }): JSX.Element {
  const percent = percentOf(value);
  if (percent !== undefined) {
    return (
      <>
        <progress aria-label="Progress" max={100} value={percent} />
        {count(percent)}%
      </>
    );
  }
  return <Payload bytes={new TextEncoder().encode(JSON.stringify(value))} />;
}

function Contents({ job: { data, result } }: { job: Job }): JSX.Element {
  const [format, formatControl] = useFormat();
  return (
    <div class="stack">
      <Card title="Data" tools={formatControl}>
        <div class="note">
          <Payload bytes={data} format={format} isOpen />
        </div>
      </Card>
      {result && (
        <Card title="Result">
          <div class="note">
            <Payload bytes={result} format={format} isOpen />
          </div>
        </Card>
      )}
    </div>
  );
}
