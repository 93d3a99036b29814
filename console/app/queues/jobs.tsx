// Lists a queue's jobs in one state. Rule: it fetches only the start of their data and results.

import type { JobState } from "@felix/client";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { count, includes, time } from "../ui/format.ts";
import { Card, Clipped } from "../ui/layout.tsx";
import { MAX_SCANNED, PAGE_ROWS } from "../ui/page_size.ts";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { type Column, Pager, Table } from "../ui/table.tsx";
import { DeadActions, JobActions } from "./job_actions.tsx";
import { waitsText } from "./job_timeline.tsx";
import { type Job, nameOf, type Queue, refOf } from "./queue.ts";
import { waitsOf } from "./timeline.ts";

const PREVIEW_BYTES = 512;

/**
 * Reads one page of jobs, plus one extra job if another page follows. `isPartial` means that the
 * filter reached its scan limit.
 */
async function readJobs(
  queue: Queue,
  state: JobState,
  page: number,
  filter: string,
): Promise<{ rows: Job[]; isPartial: boolean }> {
  const rows: Job[] = [];
  let scanned = 0;
  let matched = 0;
  const newestFirst = state === "completed" || state === "cancelled";
  const options = { newestFirst, previewBytes: PREVIEW_BYTES };
  for await (const job of (await queue.handle()).jobs(state, options)) {
    if (filter !== "" && ++scanned > MAX_SCANNED) return { rows, isPartial: true };
    const text = [nameOf(job), job.name, job.key, job.error, new TextDecoder().decode(job.data)];
    if (!includes(text.join("\n"), filter)) continue;
    if (matched++ >= page * PAGE_ROWS && rows.push(job) > PAGE_ROWS) break;
  }
  return { rows, isPartial: false };
}

/** What a parked job waits for. Its steps may be large, so they are fetched once per wait. */
function WaitsOf({ queue, job }: { queue: Queue; job: Job }): JSX.Element {
  const { data } = useQuery(
    async () => {
      const info = await (await queue.handle()).job(refOf(job)).info({ steps: true });
      return waitsText(info ? waitsOf(info, Date.now()) : []);
    },
    [Math.round(Number(job.dueAt ?? 0) / 1000)],
    60_000,
  );
  return <div class="clamped">{data}</div>;
}

/**
 * Lists a queue's jobs in one state. `onChange` is called when the user has changed a job. `added`
 * changes whenever a job was added.
 */
export function Jobs({ queue, state, added, onChange }: {
  queue: Queue;
  state: JobState;
  added: number;
  onChange: () => void;
}): JSX.Element {
  const [{ page, filter }, setPlace] = useState({ page: 0, filter: "" });
  const [format, formatControl] = useFormat();
  const jobs = useQuery(() => readJobs(queue, state, page, filter), [page, filter, added]);
  const onDone = (): void => {
    jobs.reload();
    onChange();
  };
  const payload = (member: "data" | "result") => (job: Job) => (
    <Payload
      bytes={job[member]}
      format={format}
      isPreview={job.preview !== undefined && job[member]?.length === PREVIEW_BYTES}
    />
  );
  const attempts: Column<Job> = ["Attempts", (job) => job.attempts, "number"];
  const error: Column<Job> = [
    "Error",
    (job) => <div class="clamped">{job.error ?? "–"}</div>,
    "wide",
  ];
  const due: Column<Job> = ["Due", (job) => time(job.dueAt)];
  const finished: Column<Job> = ["Finished", (job) => time(job.finishedAt)];
  const actions: Column<Job> = [
    "Actions",
    (job) => <JobActions queue={queue} job={job} onDone={onDone} />,
    "actions",
  ];
  const columns: Partial<Record<JobState, Column<Job>[]>> = {
    waiting: [["Priority", (job) => job.priority, "number"], actions],
    active: [attempts, ["Started", (job) => time(job.startedAt)], actions],
    delayed: [due, actions],
    parked: [["Waits for", (job) => <WaitsOf queue={queue} job={job} />, "wide"], [
      "Wakes by",
      (job) => time(job.dueAt),
    ], actions],
    retrying: [error, attempts, due, actions],
    dead: [error, attempts, ["Died", (job) => time(job.finishedAt)], actions],
    completed: [["Result", payload("result"), "wide"], finished],
    cancelled: [finished],
  };
  const identity = (job: Job) => (
    <>
      <Clipped text={nameOf(job)} href={queue.link("job", refOf(job))} />
      {job.name !== undefined && <Clipped text={job.name} />}
      {job.key !== undefined && (
        <small>
          <Clipped text={`key ${job.key}`} />
        </small>
      )}
    </>
  );
  const tools = (
    <>
      {state === "dead" && filter === "" && Boolean(jobs.data?.rows.length) && (
        <DeadActions queue={queue} onDone={onDone} />
      )}
      <input
        type="search"
        aria-label="Filter jobs"
        placeholder="Filter, then Enter"
        onChange={({ currentTarget }) => setPlace({ page: 0, filter: currentTarget.value.trim() })}
      />
      {formatControl}
    </>
  );
  const empty = filter === ""
    ? <Empty title={`No ${state} jobs`} advice="This list updates by itself." />
    : <Empty title="Nothing matches" advice="Change the filter, or open a job by its ID." />;
  return (
    <Card title="Jobs" tools={tools}>
      <Loaded query={jobs}>
        {({ rows, isPartial }) => (
          <>
            <Table
              label="Jobs"
              rows={rows.slice(0, PAGE_ROWS)}
              rowKey={refOf}
              empty={empty}
              columns={[
                ["Job", identity],
                ["Data", payload("data"), "wide"],
                ...columns[state] ?? [],
              ]}
            />
            {isPartial && (
              <p class="note muted">Only the first {count(MAX_SCANNED)} jobs were searched.</p>
            )}
            {(page > 0 || rows.length > PAGE_ROWS) && (
              <Pager
                text={`Page ${page + 1}`}
                previous={page > 0 && (() => setPlace({ page: page - 1, filter }))}
                next={rows.length > PAGE_ROWS && (() => setPlace({ page: page + 1, filter }))}
              />
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}
