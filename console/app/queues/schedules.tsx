// The schedules of a queue, with their next runs.

import type { ScheduleInfo } from "@felix/client";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Action } from "../ui/action.tsx";
import { duration, time } from "../ui/format.ts";
import { Card } from "../ui/layout.tsx";
import { Payload } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";
import type { Queue } from "./queue.ts";

function ruleText({ cron, timeZone = "UTC", everyMs }: ScheduleInfo): string {
  return cron === undefined ? `every ${duration(everyMs!)}` : `${cron} (${timeZone})`;
}

/** All schedules, by name. */
export function Schedules({ queue }: { queue: Queue }): JSX.Element {
  const { command } = useScope();
  const schedules = useQuery(async () => (await queue.handle()).schedules(), []);
  const remove = ({ name }: ScheduleInfo) => (
    <Action
      label="Delete"
      title={`Delete the schedule ${name}?`}
      tone="danger"
      effect="It adds no more jobs. Those that it has added stay."
      command={() => command("schedule", "delete", queue.name, name)}
      run={async () => (await queue.handle()).unschedule(name).then(() => `Deleted ${name}`)}
      onDone={schedules.reload}
    />
  );
  const example = queue.command("schedule", "create", "NAME", "{}", "--cron", "0 3 * * *");
  return (
    <Card title="Schedules">
      <Loaded query={schedules}>
        {(rows) => (
          <PagedTable
            label="Schedules"
            rows={rows}
            rowKey={({ name }) => name}
            empty={
              <Empty
                title="No schedules"
                advice="A schedule adds a job regularly."
                command={example}
              />
            }
            columns={[
              ["Name", ({ name }) => name],
              ["When", (schedule) => <span class="mono">{ruleText(schedule)}</span>],
              ["Next run", ({ nextAt }) => nextAt ? time(nextAt) : "never"],
              ["Data", ({ data }) => <Payload bytes={data} format="text" />, "wide"],
              ["Actions", remove, "actions"],
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
