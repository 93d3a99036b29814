// Lists a queue's jobs in one state, with their actions.

import type { JobInfo, JobState } from "@felix/client";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { useScope } from "../scope.ts";
import { Action } from "../ui/action.tsx";
import { plural, time } from "../ui/format.ts";
import { Card } from "../ui/layout.tsx";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { type Column, PAGE_ROWS, Pager, Table } from "../ui/table.tsx";
import type { Queue } from "./queue.ts";

type Job = JobInfo<Uint8Array, Uint8Array>;

/** Batch size for discarding dead jobs. */
const DISCARD_BATCH = 64;

/** A stable reference to this job: by the time of a click, a newer job may have its id. */
function refOf({ ref, id }: Job): string {
  return ref ?? id;
}

/** The id that a job was added with, and its `ref` if a newer job has that id. */
function nameOf({ id, formerId }: Job): string {
  return formerId === undefined ? id : `${formerId} (${id})`;
}

/** One page, and one job more if another page follows. */
async function readJobs(queue: Queue, state: JobState, page: number): Promise<Job[]> {
  const jobs: Job[] = [];
  let skipped = 0;
  const newestFirst = state === "completed" || state === "cancelled";
  for await (const job of (await queue.handle()).jobs(state, { newestFirst })) {
    if (skipped++ >= page * PAGE_ROWS && jobs.push(job) > PAGE_ROWS) break;
  }
  return jobs;
}

/** `onChange` is called when the user has changed a job. */
export function Jobs(
  { queue, state, onChange }: { queue: Queue; state: JobState; onChange: () => void },
): JSX.Element {
  const [page, setPage] = useState(0);
  const [format, formatControl] = useFormat();
  const jobs = useQuery(() => readJobs(queue, state, page), [page]);
  const onDone = (): void => {
    jobs.reload();
    onChange();
  };
  const result: Column<Job> = [
    "Result",
    (job) => <Payload bytes={job.result} format={format} />,
    "text",
  ];
  const attempts: Column<Job> = ["Attempts", (job) => job.attempts, "number"];
  const error: Column<Job> = ["Error", (job) => job.error ?? "–", "text"];
  const due: Column<Job> = ["Due", (job) => time(job.dueAt)];
  const actions: Column<Job> = [
    "Actions",
    (job) => <JobActions queue={queue} job={job} onDone={onDone} />,
    "actions",
  ];
  const columns: Partial<Record<JobState, Column<Job>[]>> = {
    waiting: [["Priority", (job) => job.priority, "number"], actions],
    active: [attempts],
    delayed: [due, actions],
    retrying: [error, attempts, due, actions],
    dead: [error, attempts, actions],
    completed: [result],
  };
  const tools = (
    <>
      {state === "dead" && Boolean(jobs.data?.length) && (
        <DeadActions queue={queue} onDone={onDone} />
      )}
      {formatControl}
    </>
  );
  return (
    <Card title="Jobs" tools={tools}>
      <Loaded query={jobs}>
        {(rows) => (
          <>
            <Table
              label="Jobs"
              rows={rows.slice(0, PAGE_ROWS)}
              rowKey={refOf}
              empty={<Empty title={`No ${state} jobs`} advice="This list updates by itself." />}
              columns={[
                ["ID", (job) => <span class="mono">{nameOf(job)}</span>],
                ["Data", ({ data }) => <Payload bytes={data} format={format} />, "wide"],
                ["Key", ({ key }) => key ?? "–"],
                ...columns[state] ?? [],
              ]}
            />
            {(page > 0 || rows.length > PAGE_ROWS) && (
              <Pager
                text={`Page ${page + 1}`}
                previous={page > 0 && (() => setPage(page - 1))}
                next={rows.length > PAGE_ROWS && (() => setPage(page + 1))}
              />
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

function JobActions(
  { queue, job, onDone }: { queue: Queue; job: Job; onDone: () => void },
): JSX.Element {
  const [id, ref, { state }] = [nameOf(job), refOf(job), job];
  const change = async (verb: "retry" | "promote" | "cancel", done: string): Promise<string> =>
    await (await queue.handle()).job(ref)[verb]()
      ? `${done} ${id}`
      : `Nothing was changed: ${id} is no longer ${state}`;
  return (
    <>
      {state === "dead" && (
        <Action
          label="Retry"
          title={`Retry ${id}?`}
          effect="It gets all its attempts again."
          command={() => queue.command("job", "retry", ref)}
          run={() => change("retry", "Retried")}
          onDone={onDone}
        />
      )}
      {(state === "delayed" || state === "retrying") && (
        <Action
          label="Run now"
          title={`Run ${id} now?`}
          effect="It is due at once, and runs when a worker is free."
          command={() => queue.command("job", "promote", ref)}
          run={() => change("promote", "Promoted")}
          onDone={onDone}
        />
      )}
      <Action
        label="Discard"
        title={`Discard ${id}?`}
        tone="danger"
        effect="It is cancelled and will never run."
        command={() => queue.command("job", "cancel", ref)}
        run={() => change("cancel", "Discarded")}
        onDone={onDone}
      />
    </>
  );
}

function DeadActions({ queue, onDone }: { queue: Queue; onDone: () => void }): JSX.Element {
  const { command } = useScope();
  const discardAll = async (): Promise<string> => {
    const group = await queue.groupHandle();
    const dead = await group.deadLetters();
    for (let at = 0; at < dead.length; at += DISCARD_BATCH) {
      await Promise.all(dead.slice(at, at + DISCARD_BATCH).map((job) => group.discard(job)));
    }
    return `Discarded ${plural(dead.length, "job")}`;
  };
  return (
    <>
      <Action
        label="Retry all"
        title="Retry all dead jobs?"
        effect="Each gets all its attempts again."
        command={() => queue.command("job", "retry", "--all")}
        run={async () => `Retried ${plural(await (await queue.handle()).retryDead(), "job")}`}
        onDone={onDone}
      />
      <Action
        label="Discard all"
        title="Discard all dead jobs?"
        tone="danger"
        effect="They will never run. The command discards one job, and is repeated for each."
        command={() =>
          command(
            "group",
            "dead-letters",
            "delete",
            queue.name,
            queue.group,
            "SHARD:OFFSET",
            "--yes",
          )}
        run={discardAll}
        onDone={onDone}
      />
    </>
  );
}
