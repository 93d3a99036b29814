// One job: its data, times, attempts, steps, children and log. It refreshes until the job ends.

import type { JobFailure, JobLogLine } from "@felix/client";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { count, duration, time } from "../ui/format.ts";
import { Card, Details, Heading } from "../ui/layout.tsx";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";
import { JobActions } from "./job_actions.tsx";
import { hasEnded, StateBadge, Steps } from "./job_steps.tsx";
import { type Job, nameOf, queueIn, refOf } from "./queue.ts";

/** The page of one job. `id` is the job's id or `ref`. */
export function JobPage(
  { name, group, id }: { name: string; group: string; id: string },
): JSX.Element {
  const queue = queueIn(useScope(), name, group);
  const query = useQuery(
    async () => (await queue.handle()).job(id).info({ steps: true }),
    [],
    3000,
    hasEnded,
  );
  const found = query.data;
  return (
    <>
      <Heading
        title={`Job ${found ? nameOf(found) : id}`}
        parent={{ title: `${name} / ${group}`, href: queue.link(found?.state ?? "") }}
      >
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
                <div class="columns">
                  <Summary job={job} />
                  <Contents job={job} />
                </div>
                {job.errors && <Failures failures={job.errors} />}
                {job.logs && <Log lines={job.logs} />}
                {Boolean(job.steps?.length) && <Steps steps={job.steps!} />}
              </>
            )}
      </Loaded>
    </>
  );
}

function Summary({ job }: { job: Job }): JSX.Element {
  const scope = useScope();
  const { parent, progress, addedAt, dueAt, startedAt, finishedAt } = job;
  return (
    <Card title="Details">
      <Details
        of={{
          State: <StateBadge state={job.state} />,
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
          Reference: job.ref,
          Priority: job.priority,
          Attempts: job.attempts,
          Added: addedAt && time(addedAt),
          Started: startedAt && time(startedAt),
          [job.state === "parked" ? "Wakes by" : "Due"]: dueAt && time(dueAt),
          Finished: finishedAt && time(finishedAt),
          "Last run took": startedAt && finishedAt &&
            duration(Math.max(0, +finishedAt - +startedAt)),
        }}
      />
    </Card>
  );
}

/** Shows a job's progress. A number from 0 to 100 is drawn as a bar. */
function Progress({ value }: { value: unknown }): JSX.Element {
  if (typeof value === "number" && value >= 0 && value <= 100) {
    return (
      <>
        <progress aria-label="Progress" max={100} value={value} />
        {count(value)}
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

function Failures({ failures }: { failures: readonly JobFailure[] }): JSX.Element {
  return (
    <Card title="Failed attempts">
      {failures.toReversed().map(({ attempt, at, message, stack }, index) => (
        <details key={`${attempt}/${+at}`} class="note" open={index === 0}>
          <summary>
            Attempt {attempt} at {time(at)}: <span class="muted">{message.slice(0, 200)}</span>
          </summary>
          <pre>{stack}</pre>
        </details>
      ))}
    </Card>
  );
}

function Log({ lines }: { lines: readonly JobLogLine[] }): JSX.Element {
  return (
    <Card title="Log, newest first">
      <PagedTable
        label="Log"
        rows={lines.toReversed()}
        rowKey={(line) => lines.indexOf(line)}
        textOf={({ text }) => text}
        columns={[
          ["Time", ({ at }) => time(at)],
          ["Attempt", ({ attempt }) => attempt, "number"],
          ["Text", ({ text }) => <pre>{text}</pre>, "wide"],
        ]}
      />
    </Card>
  );
}
