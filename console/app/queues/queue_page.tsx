// One queue: its counts, its jobs by state, its schedules, workers, settings and rates.

import type { JobCounts, JobState } from "@felix/client";
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { Workers } from "../cluster/connections.tsx";
import { Chart } from "../overview/chart.tsx";
import { extended, type Point } from "../overview/history.ts";
import { useScope } from "../scope.ts";
import { count } from "../ui/format.ts";
import { Heading, Tabs } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { followedGroupOf, groupsOf, lacksGroup } from "./groups.ts";
import { AddJob } from "./job_actions.tsx";
import { Jobs } from "./jobs.tsx";
import { OldestUnfinished } from "./oldest_unfinished.tsx";
import { Ordering } from "./ordering.tsx";
import { countCompleted, type Queue, queueIn } from "./queue.ts";
import { GroupRates } from "./rates.ts";
import { Schedules } from "./schedules.tsx";
import { Settings } from "./settings.tsx";
import { PauseOrResume, StoppageBadge, StoppageNote } from "./stoppage.tsx";

const REFRESH_MS = 3000;
const STATES = {
  waiting: "Waiting",
  active: "Active",
  delayed: "Delayed",
  parked: "Parked",
  retrying: "Retrying",
  dead: "Dead",
  completed: "Completed",
  cancelled: "Cancelled",
};
const TABS = { ...STATES, schedules: "Schedules", workers: "Workers", settings: "Settings" };
/** A group of final runs gets no jobs of its own. */
const NOT_FINAL_TABS = ["delayed", "schedules"];

function labels(
  counts: JobCounts,
  completed: number | undefined,
  hidden: readonly string[],
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(TABS).filter(([tab]) => !hidden.includes(tab)).map(([tab, label]) => {
      const jobs = { parked: 0, completed, ...counts }[tab as keyof JobCounts];
      return [tab, jobs === undefined ? label : `${label} (${count(jobs)})`];
    }),
  );
}

/** The first tab that has unfinished or dead jobs. */
function openingTab(counts: JobCounts | undefined): string | undefined {
  return Object.keys(STATES).find((state) => counts?.[state as keyof JobCounts]);
}

/** The page of one queue. `tab` is a job state or the name of another view. */
export function QueuePage(
  { name, group, tab = "" }: { name: string; group: string; tab: string | undefined },
): JSX.Element {
  const scope = useScope();
  const queue = queueIn(scope, name, group);
  const state = useQuery(
    async () => {
      // The default group needs no creation: it appears with the first job or worker.
      if (group !== "workers" && await lacksGroup(await scope.data(), name, group)) return null;
      const status = await queue.status();
      return { ...status, follows: await followedGroupOf(await scope.data(), name, group) };
    },
    [],
    REFRESH_MS,
  );
  // The first count reads the history, so the page does not wait for it.
  const completed = useQuery(() => countCompleted(queue), [], REFRESH_MS);
  const [added, setAdded] = useState(0);
  // It is chosen once, so that the tab does not change while the user reads it.
  const opening = useMemo(() => openingTab(state.data?.counts), [!state.data]);
  const follows = state.data?.follows;
  const followed = follows === undefined ? undefined : queueIn(scope, name, follows);
  const absent = followed ? NOT_FINAL_TABS : [];
  const hidden = scope.can(["node.view"]) ? absent : [...absent, "workers"];
  const key = scope.parameters.get("key");
  const linkTo = (tab: string): string =>
    queue.link(tab) + (key && tab in STATES ? `?${new URLSearchParams({ key })}` : "");
  const current = Object.hasOwn(TABS, tab) && !absent.includes(tab)
    ? tab
    : opening ?? (completed.data ? "completed" : "waiting");
  return (
    <>
      <Heading
        title={`${name} / ${group}`}
        state={state.data && <StoppageBadge of={state.data} />}
        parent={{ title: "Queues", href: scope.link("queues") }}
      >
        <FindJob queue={queue} />
        {state.data && <PauseOrResume queue={queue} of={state.data} onDone={state.reload} />}
        {!followed && (
          <AddJob
            queue={queue}
            onDone={() => {
              setAdded(added + 1);
              state.reload();
            }}
          />
        )}
      </Heading>
      {state.data && <StoppageNote of={state.data} />}
      {followed && (
        <p class="muted">
          These are final runs: one call of <code>onEnd</code> for each job of{" "}
          <a href={followed.link()}>{name} / {followed.group}</a> that has ended.
        </p>
      )}
      {state.data && <Ordering queue={queue} />}
      <Loaded query={state}>
        {(found) =>
          found === null
            ? (
              <Empty
                title="No such group"
                advice="Check the name. A group appears at its first poll, or when you create it."
                command={scope.command("group", "create", name, group)}
              />
            )
            : (
              <>
                <div class="counts">
                  <Tabs
                    tabs={labels(found.counts, completed.data, hidden)}
                    current={current}
                    link={linkTo}
                  />
                  {/* For final runs, the oldest record may be a job that still runs. */}
                  {!followed && <OldestUnfinished queue={queue} />}
                </div>
                {current === "schedules" && <Schedules queue={queue} onChange={state.reload} />}
                {current === "workers" && <Workers name={name} group={group} />}
                {current === "settings" && <Settings queue={queue} followed={followed} />}
                {current in STATES && (
                  <Jobs
                    key={current}
                    queue={queue}
                    state={current as JobState}
                    added={added}
                    onChange={state.reload}
                  />
                )}
              </>
            )}
      </Loaded>
      {state.data && <Rates queue={queue} hasRates={!followed} />}
    </>
  );
}

function FindJob({ queue }: { queue: Queue }): JSX.Element {
  const [id, setId] = useState("");
  const open = (event: Event): void => {
    event.preventDefault();
    location.hash = queue.link("job", id);
  };
  return (
    <form class="row" onSubmit={open}>
      <input
        type="search"
        aria-label="Job ID"
        placeholder="Job ID"
        onInput={({ currentTarget }) => setId(currentTarget.value.trim())}
      />
      <button type="submit" disabled={id === ""}>Find</button>
    </form>
  );
}

function Rates(
  { queue: { name, group }, hasRates }: { queue: Queue; hasRates: boolean },
): JSX.Element {
  const { data } = useScope();
  const rates = useMemo(() => new GroupRates(), []);
  const [points, setPoints] = useState<readonly Point<"added" | "finished" | "unfinished">[]>([]);
  useQuery(
    async () => {
      const rated = rates.of(await groupsOf(await data(), name), performance.now());
      const own = rated.find((each) => each.group === group);
      const { addedPerSecond: added = null, finishedPerSecond: finished = null, lag = 0 } = own ??
        {};
      setPoints((last) => extended(last, { atMs: Date.now(), added, finished, unfinished: lag }));
    },
    [],
    REFRESH_MS,
  );
  return (
    <div class="charts">
      {hasRates && <Chart title="Added per second" points={points} figure="added" />}
      {hasRates && <Chart title="Finished per second" points={points} figure="finished" />}
      <Chart title="Unfinished, without delayed" points={points} figure="unfinished" />
    </div>
  );
}
