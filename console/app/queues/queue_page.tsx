// One queue: its counts, its jobs by state, and its schedules.

import type { JobCounts, JobState } from "@felix/client";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Action } from "../ui/action.tsx";
import { count } from "../ui/format.ts";
import { Badge, Heading, Tabs } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Loaded } from "../ui/states.tsx";
import { Jobs } from "./jobs.tsx";
import { queueIn } from "./queue.ts";
import { Schedules } from "./schedules.tsx";

const TABS = {
  waiting: "Waiting",
  active: "Active",
  delayed: "Delayed",
  retrying: "Retrying",
  dead: "Dead",
  completed: "Completed",
  cancelled: "Cancelled",
  schedules: "Schedules",
};

function labels(counts: Partial<JobCounts>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(TABS).map(([tab, label]) => {
      const jobs = counts[tab as keyof JobCounts];
      return [tab, jobs === undefined ? label : `${label} (${count(jobs)})`];
    }),
  );
}

/** `tab`: a state of jobs, or `schedules`. */
export function QueuePage(
  { name, group, tab = "" }: { name: string; group: string; tab: string | undefined },
): JSX.Element {
  const scope = useScope();
  const queue = queueIn(scope, name, group);
  const state = useQuery(
    async () => {
      const handle = await queue.handle();
      const [counts, { paused }] = await Promise.all([handle.counts(), handle.settings()]);
      return { counts, paused };
    },
    [],
    3000,
  );
  const current = Object.hasOwn(TABS, tab) ? tab : "waiting";
  const isPaused = state.data?.paused;
  const [label, verb] = isPaused ? ["Resume", "resume"] as const : ["Pause", "pause"] as const;
  return (
    <>
      <Heading
        title={`${name} / ${group}`}
        parent={{ title: "Queues", href: scope.link("queues") }}
      >
        {isPaused && <Badge tone="warn">Paused</Badge>}
        {state.data && (
          <Action
            key={verb}
            label={label}
            title={`${label} ${name}?`}
            effect={isPaused
              ? "Workers get jobs again."
              : "Workers get no more jobs. Active jobs finish, and new jobs can still be added."}
            command={() => queue.command("queue", verb)}
            run={async () => (await queue.handle())[verb]().then(() => `${label}d ${name}`)}
            onDone={state.reload}
          />
        )}
      </Heading>
      <Loaded query={state}>
        {({ counts }) => (
          <>
            <Tabs
              tabs={labels(counts)}
              current={current}
              link={(to) => scope.link("queues", name, group, to)}
            />
            {current === "schedules" ? <Schedules queue={queue} /> : (
              <Jobs
                key={current}
                queue={queue}
                state={current as JobState}
                onChange={state.reload}
              />
            )}
          </>
        )}
      </Loaded>
    </>
  );
}
