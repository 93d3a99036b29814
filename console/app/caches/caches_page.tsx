// The caches of a namespace.

import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Action, flag } from "../ui/action.tsx";
import { Catalog, CATALOG_REFRESH_MS, createNew } from "../ui/catalog.tsx";
import { exactSize } from "../ui/format.ts";
import { Heading } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty } from "../ui/states.tsx";
import { PagedTable } from "../ui/table.tsx";
import { CachePage, MAX_BYTES } from "./cache_page.tsx";

/** Shows the list of caches, or the cache that the URL names. */
export function CachesPage({ rest: [name] }: { rest: readonly string[] }): JSX.Element {
  return name ? <CachePage name={name} /> : <CacheList />;
}

function CacheList(): JSX.Element {
  const { admin, link, command } = useScope();
  const caches = useQuery(() => Array.fromAsync(admin.caches.list()), [], CATALOG_REFRESH_MS);
  const remove = ({ name }: { name: string }) => (
    <Action
      label="Delete"
      needs={[["cache.manage", name]]}
      title={`Delete ${name}?`}
      tone="danger"
      effect="Its keys and counters are deleted permanently."
      command={() => command("cache", "delete", name, { yes: true })}
      run={() => admin.caches.delete(name).then(() => `Deleted ${name}`)}
      onDone={caches.reload}
    />
  );
  return (
    <>
      <Heading title="Caches">
        <Action
          label="Create cache"
          needs={[["cache.create"]]}
          title="Create a cache"
          tone="primary"
          fields={{
            name: { label: "Name", kind: "name" },
            shards: {
              label: "Shards",
              kind: "count",
              initial: 1,
              hint: "Cannot be changed later.",
            },
            maxBytes: MAX_BYTES,
          }}
          command={({ name, shards, maxBytes }) =>
            command(
              "cache",
              "create",
              name || "NAME",
              flag("shards", shards),
              flag("max-bytes", maxBytes),
            )}
          run={async ({ name, shards, maxBytes }) => {
            const limit = Number(maxBytes) > 0 && { maxBytes: Number(maxBytes) };
            return await createNew(admin.caches, { name, shards: Number(shards), ...limit });
          }}
          onDone={caches.reload}
        />
      </Heading>
      <Catalog
        noun="cache"
        query={caches}
        link={(name) => link("caches", name)}
        empty={<Empty title="No caches yet" advice="Create one, or choose another namespace." />}
      >
        {(rows) => (
          <PagedTable
            label="Caches"
            rows={rows}
            rowKey={({ name }) => name}
            columns={[
              ["Name", ({ name }) => <a href={link("caches", name)}>{name}</a>, "text"],
              ["Shards", ({ shards }) => shards, "number"],
              ["Replicas", ({ replicationFactor }) => replicationFactor, "number"],
              ["Consistency", ({ consistency }) => consistency],
              ["Size limit", ({ maxBytes }) => maxBytes ? exactSize(maxBytes) : "none", "number"],
              ["Actions", remove, "actions"],
            ]}
          />
        )}
      </Catalog>
    </>
  );
}
