// A group's order and subject filters, and the failed records that hold back their subjects.

import type { BlockingRecord } from "@felix/client";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Action } from "../ui/action.tsx";
import { count } from "../ui/format.ts";
import { Card, Clipped, Details } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Table } from "../ui/table.tsx";
import type { Queue } from "./queue.ts";

/** A card for an ordered or filtered group; nothing for any other. */
export function Ordering({ queue }: { queue: Queue }): JSX.Element | null {
  const { command } = useScope();
  const state = useQuery(async () => await (await queue.groupHandle()).describe(), []);
  const { ordered, wholeShard, subjects, shards = [] } = state.data ?? {};
  if (!ordered && !subjects) return null;
  const unit = wholeShard ? "shard" : "subject";
  const blocked = shards.reduce((sum, shard) => sum + (shard.blocked ?? 0), 0);
  const deadLetter = (record: BlockingRecord) => (
    <Action
      label="Dead-letter"
      tone="danger"
      needs={[["group.consume", queue.name, queue.group]]}
      title={`Dead-letter record ${idOf(record)}?`}
      effect={`The group skips this record, and delivers the later records of its ${unit}.`}
      command={() =>
        command("group", "dead-letters", "create", queue.name, queue.group, idOf(record))}
      run={async () => {
        const { shard, offset } = record;
        const claim = (await queue.groupHandle()).claimed({ shard, offset });
        await claim.deadLetter({ reason: "skipped by an operator" });
        return `Dead-lettered record ${idOf(record)}`;
      }}
      onDone={state.reload}
    />
  );
  return (
    <Card title="Delivery">
      <Details
        of={{
          Order: ordered ? `One record of a ${unit} at a time` : "None",
          Subjects: subjects?.join(", ") ?? "All records",
          ...ordered && { [`Blocked ${unit}s`]: count(blocked) },
        }}
      />
      {blocked > 0 && (
        <Table
          label="Failed records that block their subjects"
          rows={shards.flatMap(({ blocking = [] }) => blocking)}
          rowKey={idOf}
          empty={null}
          columns={[
            ["Failed record", idOf, "text"],
            ["Subject", ({ subject }) => <Clipped text={subject} />, "text"],
            ["Attempts", ({ attempts }) => count(attempts), "number"],
            ["Last error", ({ error }) => error ?? "–", "wide"],
            ["Actions", deadLetter, "text"],
          ]}
        />
      )}
    </Card>
  );
}

function idOf({ shard, offset }: BlockingRecord): string {
  return `${shard}:${offset}`;
}
