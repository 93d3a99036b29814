// The schedules of a queue, with their next runs.

import type { ScheduleInfo } from "@felix/client";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Action } from "../ui/action.tsx";
import { count, exactDuration, time } from "../ui/format.ts";
import { Card, Clipped } from "../ui/layout.tsx";
import { Payload } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";
import type { Queue } from "./queue.ts";

function ruleText({ cron, timeZone = "UTC", everyMs }: ScheduleInfo): string {
  return cron === undefined ? `every ${exactDuration(everyMs!)}` : `${cron} (${timeZone})`;
}

/** A time in the zone of the schedule's cron rule, if it has one. */
function timeIn({ cron, timeZone = "UTC" }: ScheduleInfo, date: Date): string {
  return time(date, cron === undefined ? undefined : timeZone);
}

/** Describes a schedule's limits, if it has any. */
function limitsText(schedule: ScheduleInfo): string[] {
  const { startAt, endAt, count: runs, fired = 0, overlap, missed, offsetMs = 0, skipIfWaiting } =
    schedule;
  return [
    startAt !== undefined && `from ${timeIn(schedule, new Date(startAt))}`,
    endAt !== undefined && `until ${timeIn(schedule, new Date(endAt))}`,
    runs !== undefined && `${count(fired)} of ${count(runs)} runs`,
    overlap === "skip" && "no overlap",
    skipIfWaiting === true && "no backlog",
    offsetMs > 0 && `shifted by ${exactDuration(offsetMs)}`,
    missed === "all" && "makes up all missed runs",
    missed === "none" && "skips missed runs",
  ].filter((text) => text !== false);
}

/** All schedules, by name. `onChange` is called when the user has added a job. */
export function Schedules(
  { queue, onChange }: { queue: Queue; onChange: () => void },
): JSX.Element {
  const { command } = useScope();
  const schedules = useQuery(async () => (await queue.handle()).schedules(), []);
  const when = (schedule: ScheduleInfo) => (
    <>
      <span class="mono">{ruleText(schedule)}</span>
      {limitsText(schedule).map((text) => <div key={text} class="muted">{text}</div>)}
    </>
  );
  const actions = ({ name }: ScheduleInfo) => (
    <>
      <Action
        label="Run now"
        title={`Run ${name} now?`}
        needs={queue.needs.add}
        effect="Its job is added once. The next runs do not change."
        command={() => queue.command("schedule", "run", name)}
        run={async () => `Added ${(await (await queue.handle()).runSchedule(name)).id}`}
        onDone={onChange}
      />
      <Action
        label="Delete"
        needs={queue.needs.add}
        title={`Delete the schedule ${name}?`}
        tone="danger"
        effect="It adds no more jobs. Those that it has added stay."
        command={() => command("schedule", "delete", queue.name, name)}
        run={async () => (await queue.handle()).unschedule(name).then(() => `Deleted ${name}`)}
        onDone={schedules.reload}
      />
    </>
  );
  const example = queue.command("schedule", "create", "NAME", "{}", { cron: "0 3 * * *" });
  return (
    <Card title="Schedules">
      <Loaded query={schedules}>
        {(rows) => (
          <PagedTable
            label="Schedules"
            rows={rows}
            rowKey={({ name }) => name}
            textOf={({ name }) => name}
            empty={
              <Empty
                title="No schedules"
                advice="A schedule adds a job regularly."
                command={example}
              />
            }
            columns={[
              ["Name", ({ name }) => <Clipped text={name} />],
              ["When", when],
              ["Next run", (each) => each.nextAt ? timeIn(each, each.nextAt) : "never"],
              ["Data", ({ data }) => <Payload bytes={data} />, "wide"],
              ["Actions", actions, "actions"],
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
