// A job's steps and children. Rule: only the children on the current page are fetched.

import type { JobState, JobStep } from "@felix/client";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { useScope } from "../scope.ts";
import { count, time } from "../ui/format.ts";
import { Badge, Card, Clipped, type Tone } from "../ui/layout.tsx";
import { Payload } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Loaded } from "../ui/states.tsx";
import { PagedTable, Table, usePage } from "../ui/table.tsx";
import { type Job, queueIn } from "./queue.ts";

const TONES: Partial<Record<JobState, Tone>> = { completed: "good", retrying: "warn", dead: "bad" };

/** A job's state. */
export function StateBadge({ state }: { state: JobState }): JSX.Element {
  return <Badge tone={TONES[state]}>{state}</Badge>;
}

/** Whether a job can no longer change. */
export function hasEnded(job: Job | null): boolean {
  return job !== null && ["completed", "cancelled", "expired"].includes(job.state);
}

function outcome(step: JobStep): JSX.Element | string {
  if (step.kind === "step") return <Payload bytes={step.result as Uint8Array | undefined} />;
  if (step.kind === "sleep") return `until ${time(step.until)}`;
  return `${count(step.count)} in ${step.queue}${step.done ? ", all completed" : ""}`;
}

/** The steps in order, then the children of each `children` call. */
export function Steps({ steps }: { steps: readonly JobStep[] }): JSX.Element {
  return (
    <>
      <Card title="Steps">
        <PagedTable
          label="Steps"
          rows={steps}
          rowKey={({ name }) => name}
          columns={[
            ["Name", ({ name }) => <Clipped text={name} />],
            ["Kind", ({ kind }) => <Badge>{kind}</Badge>],
            ["Result", outcome, "wide"],
            ["Stored", ({ at }) => time(at)],
          ]}
        />
      </Card>
      {steps.map((step) => step.kind === "children" && <Children key={step.name} step={step} />)}
    </>
  );
}

function Children({ step }: { step: JobStep & { kind: "children" } }): JSX.Element {
  const queue = queueIn(useScope(), step.queue, step.group, step.namespace);
  const all = useMemo(() => Array.from({ length: step.count }, (_, at) => at), [step.count]);
  const [page, pager, turnTo] = usePage(all, "children");
  const children = useQuery(
    async () => {
      const handle = await queue.handle();
      return await Promise.all(
        page.map(async (index) => ({ index, job: await handle.job(step.idPrefix + index).info() })),
      );
    },
    [page[0], step.idPrefix],
    5000,
    (rows) => rows.every(({ job }) => hasEnded(job)),
  );
  const tools = (
    <>
      <a href={queue.link("dead")}>Dead jobs of {step.queue}</a>
      {pager && (
        <input
          type="number"
          min={0}
          aria-label="Go to child"
          placeholder="Go to child"
          onChange={({ currentTarget }) => turnTo(Number(currentTarget.value))}
        />
      )}
    </>
  );
  const link = (index: number) => queue.link("job", step.idPrefix + index);
  return (
    <Card title={`Children of ${step.name}`} tools={tools}>
      <Loaded query={children}>
        {(rows) => (
          <Table
            label={`Children of ${step.name}`}
            rows={rows}
            rowKey={({ index }) => index}
            columns={[
              ["Child", ({ index }) => <a href={link(index)}>#{index}</a>],
              ["State", ({ job }) => job ? <StateBadge state={job.state} /> : "not stored"],
              ["Data", ({ job }) => <Payload bytes={job?.data} />, "wide"],
              [
                "Result or error",
                ({ job }) =>
                  job?.error
                    ? <div class="clamped">{job.error}</div>
                    : <Payload bytes={job?.result} />,
                "wide",
              ],
              ["Attempts", ({ job }) => job?.attempts ?? "–", "number"],
            ]}
          />
        )}
      </Loaded>
      {pager}
    </Card>
  );
}
