// A table of consumer groups, each with a link to its jobs.

import type { JobCounts } from "@felix/client";
import type { ComponentChildren, JSX } from "preact";
import { useScope } from "../scope.ts";
import { count } from "../ui/format.ts";
import { Badge } from "../ui/layout.tsx";
import { Table } from "../ui/table.tsx";
import type { RatedGroup } from "./rates.ts";
import { isStopped, StoppageBadge } from "./stoppage.tsx";

const jobs = (state: keyof JobCounts) => ({ counts }: RatedGroup) =>
  counts ? count(counts[state] ?? 0) : "–";
const rate = (perSecond: number | null) => perSecond === null ? "–" : count(perSecond);

/** A table of consumer groups. `empty` is shown if there are no rows. */
export function GroupTable(
  { rows, empty }: { rows: readonly RatedGroup[]; empty: ComponentChildren },
): JSX.Element {
  const { link } = useScope();
  const name = ({ stream, group, follows, paused, heldUntil }: RatedGroup) => (
    <>
      <a href={link("queues", stream, group)}>{stream} / {group}</a>
      {follows && (
        <>
          {" "}
          <Badge>Final runs</Badge>
        </>
      )}
      {isStopped({ paused, heldUntil }) && (
        <>
          {" "}
          <StoppageBadge of={{ paused, heldUntil }} />
        </>
      )}
    </>
  );
  const dead = ({ deadLetters }: RatedGroup) =>
    deadLetters > 0 ? <Badge tone="bad">{count(deadLetters)}</Badge> : 0;
  return (
    <Table
      label="Groups"
      rows={rows}
      rowKey={({ stream, group }) => `${stream}/${group}`}
      empty={empty}
      columns={[
        ["Stream / group", name, "text"],
        ["Unfinished", ({ lag }) => count(lag), "number"],
        ["Dead", dead, "number"],
        ["Waiting", jobs("waiting"), "number"],
        ["Active", jobs("active"), "number"],
        ["Parked", jobs("parked"), "number"],
        ["Retrying", jobs("retrying"), "number"],
        ["Delayed", jobs("delayed"), "number"],
        ["Added/s", ({ addedPerSecond }) => rate(addedPerSecond), "number"],
        ["Finished/s", ({ finishedPerSecond }) => rate(finishedPerSecond), "number"],
      ]}
    />
  );
}
