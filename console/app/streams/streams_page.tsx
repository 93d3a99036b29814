// The streams of a namespace.

import type { StreamInfo } from "@felix/client/admin";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Catalog, CATALOG_REFRESH_MS } from "../ui/catalog.tsx";
import { Badge, Heading } from "../ui/layout.tsx";
import { MAX_SHARDS } from "../ui/page_size.ts";
import { useQuery } from "../ui/query.ts";
import { Empty } from "../ui/states.tsx";
import { Table, usePage } from "../ui/table.tsx";
import { Retention } from "./retention.tsx";
import { readTotals, TOTALS_REFRESH_MS } from "./shards.tsx";
import { CreateStream } from "./stream_actions.tsx";
import { StreamPage } from "./stream_page.tsx";

/** Shows the list of streams, or the stream that the URL names. */
export function StreamsPage({ rest: [name, tab] }: { rest: readonly string[] }): JSX.Element {
  return name ? <StreamPage name={name} tab={tab} /> : <StreamList />;
}

function StreamList(): JSX.Element {
  const { admin, link } = useScope();
  const streams = useQuery(() => Array.fromAsync(admin.streams.list()), [], CATALOG_REFRESH_MS);
  return (
    <>
      <Heading title="Streams">
        <CreateStream onDone={streams.reload} />
      </Heading>
      <Catalog
        noun="stream"
        query={streams}
        link={(name) => link("streams", name)}
        empty={<Empty title="No streams yet" advice="Create one, or choose another namespace." />}
      >
        {(rows) => <StreamTable streams={rows} />}
      </Catalog>
    </>
  );
}

function StreamTable({ streams }: { streams: readonly StreamInfo[] }): JSX.Element {
  const scope = useScope();
  const [page, pager] = usePage("streams", streams);
  const durable = page.filter(({ durable, shards }) => durable && shards <= MAX_SHARDS);
  const totals = useQuery(
    async () =>
      new Map(
        await Promise.all(durable.map(async ({ name, shards }) =>
          [
            name,
            await readTotals(scope, name, shards).catch(() => null),
          ] as const
        )),
      ),
    [scope.can(["node.view"]), durable.map(({ name }) => name).join("/")],
    TOTALS_REFRESH_MS,
  ).data;
  return (
    <>
      <Table
        label="Streams"
        rows={page}
        rowKey={({ name }) => name}
        columns={[
          ["Name", ({ name }) => <a href={scope.link("streams", name)}>{name}</a>, "text"],
          ["Storage", ({ durable }) => <Badge>{durable ? "durable" : "in memory"}</Badge>],
          ["Records", ({ name }) => totals?.get(name)?.records ?? "–", "number"],
          ["Size", ({ name }) => totals?.get(name)?.size ?? "–", "number"],
          ["Shards", ({ shards }) => shards, "number"],
          ["Replicas", ({ replicationFactor }) => replicationFactor, "number"],
          ["Consistency", ({ consistency }) => consistency],
          [
            "Retention",
            (stream) => <Retention stream={stream} readsQueues={stream.shards <= MAX_SHARDS} />,
          ],
        ]}
      />
      {pager}
    </>
  );
}
