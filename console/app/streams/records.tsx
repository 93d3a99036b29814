// A stream's records: a page of one shard or of all, or the newest as they arrive.

import type { FelixEvent } from "@felix/client";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { useScope } from "../scope.ts";
import { useFeed } from "../ui/feed.ts";
import { count, type PayloadFormat, payloadText, plural, time } from "../ui/format.ts";
import { Badge, Card, Clipped } from "../ui/layout.tsx";
import { MAX_SHARDS } from "../ui/page_size.ts";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded, Problem } from "../ui/states.tsx";
import { Pager, Table } from "../ui/table.tsx";
import { type Position, readPage, type RecordPage } from "./record_page.ts";

const LIVE_ROWS = 50;

/** Shows a stream's records in pages, newest first. `published` changes on each user publish. */
export function Records(
  { name, shards, published }: { name: string; shards: number; published: number },
): JSX.Element {
  const { data } = useScope();
  const [shard, setShard] = useState(shards > MAX_SHARDS ? "0" : "all");
  const [position, setPosition] = useState<Position>(null);
  const [filter, setFilter] = useState("");
  const [subjects, subjectControl] = useSubjects();
  const [format, formatControl] = useFormat();
  const all = Array.from({ length: shards }, (_, at) => at);
  const chosen = shard === "all" ? all : [Number(shard)];
  const page = useQuery(
    async () => readPage((await data()).stream(name), chosen, position, filter, subjects),
    [shard, position, filter, subjects?.join()],
    null,
  );
  useEffect(() => void (published > 0 && page.reload()), [published]);
  const newest = (): void => position === null ? page.reload() : setPosition(null);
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
            onChange={({ currentTarget }) => {
              setShard(currentTarget.value);
              setPosition(null);
            }}
          >
            <option value="all">All shards</option>
            {all.map((at) => <option key={at} value={at}>Shard {at}</option>)}
          </select>
        )}
        {chosen.length === 1 && (
          <input
            aria-label="From offset"
            placeholder="From offset"
            type="number"
            min={0}
            onChange={({ currentTarget: { value } }) =>
              setPosition(/^\d+$/.test(value) ? { from: [BigInt(value)] } : null)}
          />
        )}
        <input
          aria-label="From time"
          type="datetime-local"
          onChange={({ currentTarget: { value } }) =>
            setPosition(value ? { from: new Date(value) } : null)}
        />
        {subjectControl}
        <input
          type="search"
          aria-label="Filter records"
          placeholder="Filter, then Enter"
          onChange={({ currentTarget }) => setFilter(currentTarget.value.trim())}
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
                previous={found.newer !== undefined && (() => setPosition(found.newer!))}
                next={found.older !== undefined && (() => setPosition(found.older!))}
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
  const [paused, setPaused] = useState<readonly FelixEvent[] | null>(null);
  const [subjects, subjectControl] = useSubjects();
  const newest = useMemo<FelixEvent[]>(() => [], [subjects?.join()]);
  // If the page is slow, drop records rather than block a publisher.
  const options = { subjects, buffer: { overflow: "dropOld" }, onGap: "report" } as const;
  const { isOpen, error } = useFeed(
    async () => (await data()).stream(name).subscribe(options),
    (event) => newest.length = Math.min(newest.unshift(event), LIVE_ROWS),
    [subjects?.join()],
  );
  const tools = (
    <>
      {isOpen && !paused && <Badge tone="good">Live</Badge>}
      {subjectControl}
      <button type="button" onClick={() => setPaused(paused ? null : [...newest])}>
        {paused ? "Resume" : "Pause"}
      </button>
      {formatControl}
    </>
  );
  return (
    <Card title="Live tail" tools={tools}>
      {error && <Problem error={error} />}
      <RecordTable records={paused ?? newest} format={format}>
        {!error && (
          <Empty title="Waiting for records" advice={`The newest ${LIVE_ROWS} appear here.`} />
        )}
      </RecordTable>
    </Card>
  );
}

/** The subject filter that the user has entered, if any, and the field for it. */
function useSubjects(): [readonly string[] | undefined, JSX.Element] {
  const [subject, setSubject] = useState("");
  const control = (
    <input
      type="search"
      aria-label="Subject"
      placeholder="Subject, as orders.*"
      onChange={({ currentTarget }) => setSubject(currentTarget.value.trim())}
    />
  );
  return [subject === "" ? undefined : [subject], control];
}

function RecordTable({ records, format, children }: {
  records: readonly FelixEvent[];
  format: PayloadFormat;
  children: ComponentChildren;
}): JSX.Element {
  const payload = ({ payload, headers }: FelixEvent) => (
    <>
      <Payload bytes={payload} format={format} />
      {headers.map(([name, value], at) => (
        <pre key={at} class="muted clamped">{name}: {payloadText(value, "text")}</pre>
      ))}
    </>
  );
  return (
    <Table
      label="Records"
      rows={records}
      rowKey={(record) => `${record.shard}:${record.offset ?? records.indexOf(record)}`}
      empty={children}
      columns={[
        ["Offset", ({ shard, offset }) => <span class="mono">{`${shard}:${offset ?? "–"}`}</span>],
        ["Payload", payload, "wide"],
        ["Key", ({ recordKey }) => <Clipped text={recordKey && payloadText(recordKey, "text")} />],
        ["Time", (record) => time(record.time)],
      ]}
    />
  );
}
