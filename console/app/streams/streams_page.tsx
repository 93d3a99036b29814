// The streams of a namespace.

import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Catalog, CATALOG_REFRESH_MS } from "../ui/catalog.tsx";
import { Badge, Heading } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";
import { CreateStream } from "./stream_actions.tsx";
import { retentionText, StreamPage } from "./stream_page.tsx";

/** The list, or the stream that the URL names. */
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
        {(rows) => (
          <PagedTable
            label="Streams"
            rows={rows}
            rowKey={({ name }) => name}
            columns={[
              ["Name", ({ name }) => <a href={link("streams", name)}>{name}</a>, "text"],
              ["Storage", ({ durable }) => <Badge>{durable ? "durable" : "in memory"}</Badge>],
              ["Shards", ({ shards }) => shards, "number"],
              ["Replicas", ({ replicationFactor }) => replicationFactor, "number"],
              ["Consistency", ({ consistency }) => consistency],
              ["Retention", retentionText],
            ]}
          />
        )}
      </Catalog>
    </>
  );
}
