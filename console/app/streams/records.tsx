// A stream's records: a page of one shard's log, or the newest of all shards as they arrive.

import type { FelixEvent, StreamHandle } from "@felix/client";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { useScope } from "../scope.ts";
import { useFeed } from "../ui/feed.ts";
import { count, type PayloadFormat, payloadText, time } from "../ui/format.ts";
import { Badge, Card } from "../ui/layout.tsx";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loaded, Problem } from "../ui/states.tsx";
import { PAGE_ROWS, Pager, Table } from "../ui/table.tsx";
import { boundsOf } from "./offsets.ts";

const PAGE = BigInt(PAGE_ROWS);
const LIVE_ROWS = 50;

/** Where a page starts; `null`: it ends at the tail. */
type Position = bigint | Date | null;

interface RecordPage {
  readonly records: readonly FelixEvent[];
  readonly start: bigint;
  readonly end: bigint;
  readonly oldest: bigint;
  readonly tail: bigint;
}

async function readPage(stream: StreamHandle, shard: number, from: Position): Promise<RecordPage> {
  const { oldest, tail } = await boundsOf(stream, shard);
  const wanted = from instanceof Date ? await stream.offsetAt(from, { shard }) ?? tail : from;
  const within = (offset: bigint) => offset < oldest ? oldest : offset > tail ? tail : offset;
  const start = within(wanted ?? tail - PAGE);
  const end = within(start + PAGE);
  // Unlike a read, a subscription has the keys and headers of records.
  const records = start < end
    ? await Array.fromAsync(await stream.subscribe({ shard, start, end }))
    : [];
  return { records: records.reverse(), start, end, oldest, tail };
}

/** Pages of the log, newest first. `published` changes when the user has published. */
export function Records(
  { name, shards, published }: { name: string; shards: number; published: number },
): JSX.Element {
  const { data } = useScope();
  const [shard, setShard] = useState(0);
  const [from, setFrom] = useState<Position>(null);
  const [format, formatControl] = useFormat();
  const page = useQuery(async () => readPage((await data()).stream(name), shard, from), [
    shard,
    from,
  ], null);
  useEffect(() => void (published > 0 && page.reload()), [published]);
  const newest = (): void => from === null ? page.reload() : setFrom(null);
  return (
    <Card title="Records" tools={formatControl}>
      <div class="toolbar">
        {shards > 1 && (
          <select
            aria-label="Shard"
            value={shard}
            onChange={({ currentTarget }) => setShard(Number(currentTarget.value))}
          >
            {Array.from(
              { length: shards },
              (_, at) => <option key={at} value={at}>Shard {at}</option>,
            )}
          </select>
        )}
        <input
          aria-label="From offset"
          placeholder="From offset"
          type="number"
          min={0}
          onChange={({ currentTarget: { value } }) =>
            setFrom(/^\d+$/.test(value) ? BigInt(value) : null)}
        />
        <input
          aria-label="From time"
          type="datetime-local"
          onChange={({ currentTarget: { value } }) => setFrom(value ? new Date(value) : null)}
        />
        <button type="button" onClick={newest}>Newest</button>
      </div>
      <Loaded query={page}>
        {({ records, start, end, oldest, tail }) => (
          <>
            <RecordTable records={records} format={format}>
              <Empty
                title="No records here"
                advice="Publish one, or choose another shard or position."
              />
            </RecordTable>
            {oldest < tail && (
              <Pager
                text={`Offsets ${count(oldest)} to ${count(tail - 1n)} are retained`}
                labels={["Newer", "Older"]}
                previous={end < tail && (() => setFrom(end))}
                next={start > oldest && (() => setFrom(start - PAGE))}
              />
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

/** Records as they are published. */
export function LiveTail({ name }: { name: string }): JSX.Element {
  const { data } = useScope();
  const [format, formatControl] = useFormat();
  const [paused, setPaused] = useState<readonly FelixEvent[] | null>(null);
  const newest = useRef<FelixEvent[]>([]).current;
  const { isOpen, error } = useFeed(
    async () =>
      // A slow page loses records rather than hold up a publisher.
      (await data()).stream(name).subscribe({ buffer: { overflow: "dropOld" }, onGap: "report" }),
    (event) => newest.length = Math.min(newest.unshift(event), LIVE_ROWS),
    [],
  );
  const tools = (
    <>
      {isOpen && !paused && <Badge tone="good">Live</Badge>}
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

function RecordTable({ records, format, children }: {
  records: readonly FelixEvent[];
  format: PayloadFormat;
  children: ComponentChildren;
}): JSX.Element {
  const payload = ({ payload, headers }: FelixEvent) => (
    <>
      <Payload bytes={payload} format={format} />
      {headers.map(([name, value], at) => (
        <pre key={at} class="muted">{name}: {payloadText(value, "text")}</pre>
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
        ["Key", ({ recordKey }) => <Payload bytes={recordKey} format="text" />, "text"],
        ["Time", (record) => time(record.time)],
      ]}
    />
  );
}
