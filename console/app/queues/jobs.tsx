// Lists a queue's jobs in one state. Rule: it fetches only the start of their data and results.

import type { JobState } from "@felix/client";
import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { pageIn, pageText, setParameters } from "../route.ts";
import { useScope } from "../scope.ts";
import { FilterField } from "../ui/filter_field.tsx";
import { includes, payloadIncludes, plural, time } from "../ui/format.ts";
import { Card, Clipped } from "../ui/layout.tsx";
import { PAGE_ROWS } from "../ui/page_size.ts";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { type Column, Pager, Table } from "../ui/table.tsx";
import { DeadActions, JobActions } from "./job_actions.tsx";
import { waitsText } from "./job_timeline.tsx";
import { type Job, nameOf, type Queue, refOf } from "./queue.ts";
import { waitsOf } from "./timeline.ts";

const PREVIEW_BYTES = 512;
const REFRESH_MS = 5000;
/** A search reports its progress after this many jobs. */
const PROGRESS_JOBS = 250;

/** One page of jobs, plus one extra job if another page follows. */
interface Found {
  readonly rows: readonly Job[];
  /** Number of jobs that were examined, and of those that matched. */
  readonly scanned: number;
  readonly matched: number;
  readonly isStopped: boolean;
}

function matches(job: Job, filter: string): boolean {
  const text = [nameOf(job), job.name, job.key, job.error].join("\n");
  return includes(text, filter) || payloadIncludes(job.data, filter, job.preview !== undefined);
}

/** Reads a page of the jobs that match `filter`, or as much of it as it finds until `stop`. */
async function readJobs(
  queue: Queue,
  { state, page, filter, key }: { state: JobState; page: number; filter: string; key: string },
  stop: AbortSignal,
  onProgress: (scanned: number) => void,
): Promise<Found> {
  const rows: Job[] = [];
  let scanned = 0;
  let matched = 0;
  const newestFirst = state === "completed" || state === "cancelled";
  const options = { newestFirst, previewBytes: PREVIEW_BYTES, ...key !== "" && { key } };
  for await (const job of (await queue.handle()).jobs(state, options)) {
    if (stop.aborted) return { rows, scanned, matched, isStopped: true };
    if (++scanned % PROGRESS_JOBS === 0) onProgress(scanned);
    if (!matches(job, filter)) continue;
    if (matched++ >= page * PAGE_ROWS && rows.push(job) > PAGE_ROWS) break;
  }
  return { rows, scanned, matched, isStopped: false };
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
  const { parameters } = useScope();
  const page = pageIn(parameters, "page");
  const filter = parameters.get("filter")?.trim() ?? "";
  const key = parameters.get("key") ?? "";
  const isFiltered = filter !== "" || key !== "";
  const turnTo = (index: number) => setParameters({ page: pageText(index) });
  const [format, formatControl] = useFormat();
  const [changes, setChanges] = useState(0);
  const search = useMemo(() => new AbortController(), [page, filter, key, added, changes]);
  const [progress, setProgress] = useState({ search, scanned: 0 });
  const jobs = useQuery(
    (signal) =>
      readJobs(
        queue,
        { state, page, filter, key },
        AbortSignal.any([signal, search.signal]),
        (scanned) => setProgress({ search, scanned }),
      ),
    [search],
    // A long search is repeated less often, and a stopped one not at all.
    ({ scanned }) => Math.max(REFRESH_MS, scanned * 10),
    ({ isStopped }) => isStopped,
  );
  useEffect(() => {
    const found = jobs.data;
    if (found === undefined || found.isStopped || found.rows.length > 0 || page === 0) return;
    turnTo(Math.ceil(found.matched / PAGE_ROWS) - 1);
  }, [jobs.data]);
  const isSearching = filter !== "" && !jobs.data && !jobs.error;
  const onDone = (): void => {
    if (search.signal.aborted) setChanges((last) => last + 1);
    else jobs.reload();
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
  const reason = (title: string): Column<Job> => [
    title,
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
    // A job in `retryAfter` is retrying without an error.
    retrying: [reason("Reason"), attempts, due, actions],
    dead: [reason("Error"), attempts, ["Died", (job) => time(job.finishedAt)], actions],
    completed: [["Result", payload("result"), "wide"], finished],
    cancelled: [finished],
  };
  const identity = (job: Job) => (
    <>
      <Clipped text={nameOf(job)} href={queue.link("job", refOf(job))} />
      {job.name !== undefined && <Clipped text={job.name} />}
      {job.key !== undefined && <small class="key clamped" title={job.key}>key {job.key}</small>}
    </>
  );
  const tools = (
    <>
      {state === "dead" && !isFiltered && Boolean(jobs.data?.rows.length) && (
        <DeadActions queue={queue} onDone={onDone} />
      )}
      <FilterField
        label="Filter by key"
        placeholder="Exact key"
        value={key}
        apply={(key) => setParameters({ key, page: "" })}
      />
      <FilterField
        label="Filter jobs"
        placeholder="Filter, then Enter"
        value={parameters.get("filter") ?? ""}
        apply={(filter) => setParameters({ filter, page: "" })}
      />
      {formatControl}
    </>
  );
  const empty = !isFiltered
    ? <Empty title={`No ${state} jobs`} advice="This list updates by itself." />
    : <Empty title="Nothing matches" advice="Change the filter, or open a job by its ID." />;
  return (
    <Card title="Jobs" tools={tools}>
      {isSearching && progress.search === search && (
        <div class="toolbar">
          <span class="muted">Searched {plural(progress.scanned, "job")}…</span>
          <button type="button" onClick={() => search.abort()}>Stop</button>
        </div>
      )}
      <Loaded query={jobs}>
        {({ rows, scanned, isStopped }) => (
          <>
            <Table
              label="Jobs"
              rows={rows.slice(0, PAGE_ROWS)}
              rowKey={refOf}
              empty={!isStopped && empty}
              columns={[
                ["Job", identity],
                ["Data", payload("data"), "wide"],
                ...columns[state] ?? [],
              ]}
            />
            {isStopped && (
              <p class="note muted">The search was stopped after {plural(scanned, "job")}.</p>
            )}
            {(page > 0 || rows.length > PAGE_ROWS) && (
              <Pager
                text={`Page ${page + 1}`}
                previous={page > 0 && (() => turnTo(page - 1))}
                next={rows.length > PAGE_ROWS && (() => turnTo(page + 1))}
              />
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}
