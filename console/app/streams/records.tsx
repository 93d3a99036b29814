// A stream's records: a page of one shard or of all, or the newest as they arrive.

import type { FelixEvent } from "@felix/client";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { setParameters } from "../route.ts";
import { useScope } from "../scope.ts";
import { useFeed } from "../ui/feed.ts";
import { FilterField } from "../ui/filter_field.tsx";
import { count, type PayloadFormat, payloadText, plural, time } from "../ui/format.ts";
import { Badge, Card, Clipped } from "../ui/layout.tsx";
import { MAX_SHARDS } from "../ui/page_size.ts";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded, Problem } from "../ui/states.tsx";
import { Pager, Table } from "../ui/table.tsx";
import { type Position, readPage, type RecordPage } from "./record_page.ts";

const LIVE_ROWS = 50;
/** A tail that the client cannot resume in this time shows the failure, and then marks a gap. */
const RESUME_MS = 3000;
/** A header or subject is cut after this many bytes. */
const LABEL_BYTES = 512;
/** The parameters that place a page: the user's `offset` or `time`, or the pager's offsets. */
const NEWEST = { offset: "", time: "", from: "", before: "" };

/** A place in a live tail at which records may be missing. */
interface Gap {
  readonly reason: string;
}

function positionIn(parameters: URLSearchParams): Position {
  const offsets = (name: string) => {
    const text = parameters.get(name) ?? "";
    return /^\d+(_\d+)*$/.test(text) ? text.split("_").map(BigInt) : null;
  };
  const before = offsets("before");
  if (before !== null) return { before };
  const from = offsets("from") ?? offsets("offset");
  if (from !== null) return { from };
  const since = new Date(parameters.get("time") ?? NaN);
  return Number.isNaN(since.getTime()) ? null : { from: since };
}

/** Turns to a neighbouring page. */
function turnTo(position: Position): void {
  const before = position && "before" in position ? position.before : [];
  const from = position && "from" in position && Array.isArray(position.from) ? position.from : [];
  setParameters({ ...NEWEST, before: before.join("_"), from: from.join("_") });
}

/** Changes what is searched for. The search does not continue at the page that was reached. */
function search(changes: Readonly<Record<string, string>>): void {
  setParameters({ ...changes, from: "", before: "" });
}

/** Shows a stream's records in pages, newest first. `published` changes on each user publish. */
export function Records(
  { name, shards, published }: { name: string; shards: number; published: number },
): JSX.Element {
  const { data, parameters } = useScope();
  const all = Array.from({ length: shards }, (_, at) => at);
  const choices = [shards > MAX_SHARDS ? "0" : "all", "all", ...all.map(String)];
  const shard = choices.find((each) => each === parameters.get("shard")) ?? choices[0]!;
  const position = positionIn(parameters);
  const filter = parameters.get("filter")?.trim() ?? "";
  const [subjects, subjectControl] = useSubjects();
  const [format, formatControl] = useFormat();
  const chosen = shard === "all" ? all : [Number(shard)];
  const page = useQuery(
    async () => readPage((await data()).stream(name), chosen, position, filter, subjects),
    [parameters.toString()],
    null,
  );
  useEffect(() => void (published > 0 && page.reload()), [published]);
  const newest = (): void => position === null ? page.reload() : setParameters(NEWEST);
  const summary = ({ bounds, scanned }: RecordPage): string => {
    const retained = bounds.reduce((sum, { oldest, tail }) => sum + tail - oldest, 0n);
    if (filter !== "" || subjects) {
      return `Searched ${count(scanned)} of ${plural(retained, "record")}`;
    }
    if (bounds.length > 1) return `${plural(retained, "record")} in ${bounds.length} shards`;
    return `Offsets ${count(bounds[0]!.oldest)} to ${count(bounds[0]!.tail - 1n)} are retained`;
  };
  return (
    <Card title="Records" tools={formatControl}>
      <div class="toolbar">
        {shards > 1 && (
          <select
            aria-label="Shard"
            value={shard}
            onChange={({ currentTarget }) => search({ shard: currentTarget.value, offset: "" })}
          >
            <option value="all">All shards</option>
            {all.map((at) => <option key={at} value={at}>Shard {at}</option>)}
          </select>
        )}
        {chosen.length === 1 && (
          <FilterField
            label="From offset"
            placeholder="From offset"
            type="number"
            value={parameters.get("offset") ?? ""}
            apply={(offset) => setParameters({ ...NEWEST, offset })}
          />
        )}
        <FilterField
          label="From time"
          type="datetime-local"
          value={parameters.get("time") ?? ""}
          apply={(time) => setParameters({ ...NEWEST, time })}
        />
        <small>{Intl.DateTimeFormat().resolvedOptions().timeZone}</small>
        {subjectControl}
        <FilterField
          label="Filter records"
          placeholder="Filter, then Enter"
          value={parameters.get("filter") ?? ""}
          apply={(filter) => search({ filter })}
        />
        <button type="button" onClick={newest}>Newest</button>
      </div>
      <Loaded query={page}>
        {(found) => (
          <>
            <RecordTable records={found.records} format={format}>
              <Empty
                title="No records here"
                advice="Publish one, or choose another shard, position, subject or filter."
              />
            </RecordTable>
            {found.bounds.some(({ oldest, tail }) => oldest < tail) && (
              <Pager
                text={summary(found)}
                labels={["Newer", "Older"]}
                previous={found.newer !== undefined && (() => turnTo(found.newer!))}
                next={found.older !== undefined && (() => turnTo(found.older!))}
              />
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

/** Shows a stream's new records as they are published. */
export function LiveTail({ name }: { name: string }): JSX.Element {
  const { data } = useScope();
  const [format, formatControl] = useFormat();
  const [paused, setPaused] = useState<readonly (FelixEvent | Gap)[] | null>(null);
  const [subjects, subjectControl] = useSubjects();
  const tail = useMemo(() => ({ rows: [] as (FelixEvent | Gap)[], wasOpen: false }), [
    subjects?.join(),
  ]);
  useEffect(() => setPaused(null), [tail]);
  const show = (row: FelixEvent | Gap): void => {
    tail.rows.unshift(row);
    tail.rows.splice(LIVE_ROWS);
  };
  const { isOpen, error } = useFeed(
    async () => {
      const subscription = await (await data()).stream(name).subscribe({
        subjects,
        // If the page is slow, drop records rather than block a publisher.
        buffer: { overflow: "dropOld" },
        onGap: "report",
        resumeDeadlineMs: RESUME_MS,
      });
      if (tail.wasOpen) {
        if (tail.rows[0] && "reason" in tail.rows[0]) tail.rows.shift();
        show({
          reason: `The tail was interrupted until ${
            time(new Date())
          }, and may have missed records.`,
        });
      }
      tail.wasOpen = true;
      return subscription;
    },
    (event) => {
      const { droppedBefore, shard } = event;
      if (droppedBefore > 0n) {
        show({ reason: `The tail skipped ${plural(droppedBefore, "record")} of shard ${shard}.` });
      }
      show(event);
    },
    [tail],
  );
  const tools = (
    <>
      {isOpen && !paused && <Badge tone="good">Live</Badge>}
      {subjectControl}
      <button type="button" onClick={() => setPaused(paused ? null : [...tail.rows])}>
        {paused ? "Resume" : "Pause"}
      </button>
      {formatControl}
    </>
  );
  return (
    <Card title="Live tail" tools={tools}>
      {error && <Problem error={error} />}
      <RecordTable records={paused ?? tail.rows} format={format}>
        {!error && (
          <Empty title="Waiting for records" advice={`The newest ${LIVE_ROWS} appear here.`} />
        )}
      </RecordTable>
    </Card>
  );
}

/** The subject filter that the user has entered, if any, and the field for it. */
function useSubjects(): [readonly string[] | undefined, JSX.Element] {
  const typed = useScope().parameters.get("subject") ?? "";
  const subject = typed.trim();
  const control = (
    <FilterField
      label="Subject"
      placeholder="Subject, as orders.*"
      value={typed}
      apply={(subject) => search({ subject })}
    />
  );
  return [subject === "" ? undefined : [subject], control];
}

function labelText(bytes: Uint8Array): string {
  const isCut = bytes.length > LABEL_BYTES;
  return payloadText(bytes.subarray(0, LABEL_BYTES), "text", isCut) + (isCut ? "…" : "");
}

function RecordTable({ records, format, children }: {
  records: readonly (FelixEvent | Gap)[];
  format: PayloadFormat;
  children: ComponentChildren;
}): JSX.Element {
  const payload = ({ payload, headers }: FelixEvent) => (
    <>
      <Payload bytes={payload} format={format} />
      {headers.map(([name, value], at) => (
        <pre key={at} class="muted clamped">{name}: {labelText(value)}</pre>
      ))}
    </>
  );
  const cell = (
    ofRecord: (record: FelixEvent) => ComponentChildren,
    ofGap?: (gap: Gap) => ComponentChildren,
  ) =>
  (row: FelixEvent | Gap) => "reason" in row ? ofGap?.(row) : ofRecord(row);
  const place = ({ shard, offset }: FelixEvent) => (
    <span class="mono">{`${shard}:${offset ?? "–"}`}</span>
  );
  return (
    <Table
      label="Records"
      rows={records}
      rowKey={(row) =>
        "reason" in row || row.offset === null
          ? records.indexOf(row)
          : `${row.shard}:${row.offset}`}
      empty={children}
      columns={[
        ["Offset", cell(place, () => <Badge tone="warn">Gap</Badge>)],
        ["Payload", cell(payload, ({ reason }) => reason), "wide"],
        ["Subject", cell(({ recordKey }) => <Clipped text={recordKey && labelText(recordKey)} />)],
        ["Time", cell((record) => time(record.time))],
      ]}
    />
  );
}
