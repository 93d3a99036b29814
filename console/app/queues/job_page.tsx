// One job: what it waits for, its data, timeline and children. It refreshes until the job ends.

import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { count, duration, percentOf, time } from "../ui/format.ts";
import { Badge, Card, Details, Heading } from "../ui/layout.tsx";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { JobActions, SendValue } from "./job_actions.tsx";
import { Children } from "./job_children.tsx";
import { Timeline, Waits } from "./job_timeline.tsx";
import { isFinal, type Job, nameOf, type Queue, queueIn, refOf, TONES } from "./queue.ts";
import { firstStartOf, lastRunMs, waitsOf } from "./timeline.ts";

/** The page of one job. `id` is the job's id or `ref`. */
export function JobPage(
  { name, group, id }: { name: string; group: string; id: string },
): JSX.Element {
  const queue = queueIn(useScope(), name, group);
  const query = useQuery(
    async () => (await queue.handle()).job(id).info({ steps: true }),
    [],
    3000,
    (job) => isFinal(job?.state),
  );
  const found = query.data;
  const waits = found ? waitsOf(found, Date.now()) : [];
  // A wait for a value has a button of its own.
  const offersSend = found && !isFinal(found.state) &&
    !waits.some(({ kind }) => kind === "wait");
  return (
    <>
      <Heading
        title={`Job ${found ? nameOf(found) : id}`}
        state={found && <Badge tone={TONES[found.state]}>{found.state}</Badge>}
        parent={{ title: `${name} / ${group}`, href: queue.link(found?.state ?? "") }}
      >
        {offersSend && <SendValue queue={queue} job={found} onDone={query.reload} />}
        {found && <JobActions key={refOf(found)} queue={queue} job={found} onDone={query.reload} />}
      </Heading>
      <Loaded query={query}>
        {(job) =>
          job === null
            ? (
              <Empty
                title="No such job"
                advice="Check the ID. A finished job is only known until its result expires."
              />
            )
            : (
              <>
                {waits.length > 0 && (
                  <Waits queue={queue} job={job} waits={waits} onDone={query.reload} />
                )}
                <div class="columns">
                  <Contents job={job} />
                  <Summary queue={queue} job={job} />
                </div>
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

function Summary({ queue, job }: { queue: Queue; job: Job }): JSX.Element {
  const scope = useScope();
  const { parent, waitsFor, progress, addedAt, dueAt, finishedAt } = job;
  const firstStart = firstStartOf(job);
  const tookMs = lastRunMs(job);
  return (
    <Card title="Details">
      <Details
        of={{
          Progress: progress === undefined ? undefined : <Progress value={progress} />,
          Error: job.error ?? job.resultError,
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
