// A table of consumer groups, each with a link to its jobs.

import type { ComponentChildren, JSX } from "preact";
import { useScope } from "../scope.ts";
import { count } from "../ui/format.ts";
import { Badge } from "../ui/layout.tsx";
import { Table } from "../ui/table.tsx";
import type { GroupSummary } from "./groups.ts";

/** `empty` is shown if there are no rows. */
export function GroupTable(
  { rows, empty }: { rows: readonly GroupSummary[]; empty: ComponentChildren },
): JSX.Element {
  const { link } = useScope();
  const name = ({ stream, group }: GroupSummary) => (
    <a href={link("queues", stream, group)}>{stream} / {group}</a>
  );
  const dead = ({ deadLetters }: GroupSummary) =>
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
        ["Active", ({ inFlight }) => count(inFlight), "number"],
        ["Dead", dead, "number"],
      ]}
    />
  );
}
