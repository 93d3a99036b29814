// One cache: its keys by prefix, live, with put and delete.

import type { CacheHandle, WatchItem } from "@felix/client";
import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { useScope } from "../scope.ts";
import { Action, flag } from "../ui/action.tsx";
import { ifOffered } from "../ui/diagnosis.ts";
import { type Feed, useFeed } from "../ui/feed.ts";
import { count, duration, size } from "../ui/format.ts";
import { Badge, Card, Clipped, Facts, Heading } from "../ui/layout.tsx";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loading, Problem } from "../ui/states.tsx";
import { PAGE_ROWS } from "../ui/page_size.ts";
import { Pager, Table } from "../ui/table.tsx";
import { type Entry, KeyPage } from "./key_page.ts";

/** The field for a cache's size limit. */
export const MAX_BYTES = {
  label: "Size limit in bytes",
  kind: "count",
  isOptional: true,
  hint: "Above it, entries that were not used lately are evicted. Empty: none is evicted.",
} as const;

/** Loads `page` and returns a feed of its changes, which is empty if watches are unavailable. */
async function follow(cache: CacheHandle, prefix: string, page: KeyPage): Promise<Feed<WatchItem>> {
  // Open the watch first, so that no change is missed between listing and watching.
  const watch = await ifOffered(cache.watch({ prefix }));
  try {
    await page.load(cache, prefix);
  } catch (error) {
    await watch?.close();
    throw error;
  }
  return watch ?? { async *[Symbol.asyncIterator]() {}, close: () => Promise.resolve() };
}

/** Returns the current time in milliseconds, and re-renders the view every second. */
function useNowMs(): number {
  const [, tick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => tick(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return Date.now();
}

/** The keys of the cache `name`. */
export function CachePage({ name }: { name: string }): JSX.Element {
  const { admin, data, link, command } = useScope();
  // `starts` holds, for each page visited so far, the key that the page starts after.
  const [{ prefix, starts }, setPlace] = useState({ prefix: "", starts: [] as string[] });
  const [format, formatControl] = useFormat();
  const nowMs = useNowMs();
  const cache = async () => (await data()).cache(name);
  const stats = useQuery(async () => await (await cache()).stats(), [name]);
  const page = useMemo(() => new KeyPage(starts.at(-1), PAGE_ROWS), [prefix, starts]);
  const { isOpen, error } = useFeed(
    async () => follow(await cache(), prefix, page),
    (item) => {
      if (item.type === "change") page.apply(item);
      // After a resnapshot the watch may have missed deletions, so list the page's keys again.
      if (item.type === "resnapshot") setPlace({ prefix, starts: [...starts] });
    },
    [page],
  );
  const { isLoaded, next } = page;
  const timeLeft = ({ expiresAt }: Entry) =>
    expiresAt ? duration(expiresAt.getTime() - nowMs) : expiresAt === null ? "no expiry" : "–";
  const remove = ({ key }: Entry) => (
    <Action
      label="Delete"
      needs={[["cache.write", name, key]]}
      title={`Delete ${key}?`}
      tone="danger"
      command={() => command("cache", "del", name, key)}
      run={async () => (await cache()).delete(key).then(() => `Deleted ${key}`)}
      onDone={() => page.apply({ key, value: null, expiresAt: null })}
    />
  );
  const tools = (
    <>
      {isOpen && <Badge tone="good">Live</Badge>}
      <input
        type="search"
        aria-label="Key prefix"
        placeholder="Key prefix, then Enter"
        onChange={({ currentTarget }) => setPlace({ prefix: currentTarget.value, starts: [] })}
      />
      {formatControl}
    </>
  );
  return (
    <>
      <Heading title={name} parent={{ title: "Caches", href: link("caches") }}>
        <Action
          label="Put"
          needs={[["cache.write", name]]}
          title={`Put a key in ${name}`}
          tone="primary"
          effect="An existing value is replaced."
          fields={{
            key: { label: "Key" },
            value: { label: "Value", kind: "lines", isOptional: true },
            ttl: { label: "Time to live in seconds", kind: "count", isOptional: true },
          }}
          command={({ key, value, ttl }) =>
            command(
              "cache",
              "put",
              name,
              key || "KEY",
              value,
              flag("ttl-ms", ttl && `${Number(ttl) * 1000}`),
            )}
          run={async ({ key, value, ttl }) => {
            await (await cache()).put(key, value, ttl ? { ttlMs: Number(ttl) * 1000 } : {});
            return `Stored ${key}`;
          }}
          onDone={() => {}}
        />
        <Action
          label="Limit size"
          needs={[["cache.manage", name]]}
          title={`Limit the size of ${name}`}
          fields={{ maxBytes: { ...MAX_BYTES, initial: stats.data?.maxBytes ?? "" } }}
          command={({ maxBytes }) =>
            command("cache", "update", name, flag("max-bytes", maxBytes || "0"))}
          run={async ({ maxBytes }) => {
            await admin.caches.update(name, { maxBytes: Number(maxBytes) || null });
            return `Changed the size limit of ${name}`;
          }}
          onDone={stats.reload}
        />
      </Heading>
      {stats.data && (
        <Facts
          facts={{
            Entries: count(stats.data.entries),
            Size: size(stats.data.bytes),
            "Size limit": stats.data.maxBytes === null ? "none" : size(stats.data.maxBytes),
            Hits: count(stats.data.hits),
            Misses: count(stats.data.misses),
            Evictions: count(stats.data.evictions),
          }}
        />
      )}
      <Card title="Keys" tools={tools}>
        {error && <Problem error={error} />}
        {!isLoaded ? !error && <Loading /> : (
          <Table
            label="Keys"
            rows={page.entries(nowMs)}
            rowKey={({ key }) => key}
            empty={<Empty title="No keys here" advice="Put one, or change the prefix." />}
            columns={[
              ["Key", ({ key }) => <Clipped text={key} />],
              ["Value", ({ value }) => <Payload bytes={value!} format={format} />, "wide"],
              ["Time left", timeLeft, "number"],
              ["Actions", remove, "actions"],
            ]}
          />
        )}
        {(starts.length > 0 || next !== undefined) && (
          <Pager
            text={`Page ${starts.length + 1}`}
            previous={starts.length > 0 &&
              (() => setPlace({ prefix, starts: starts.slice(0, -1) }))}
            next={next !== undefined && (() => setPlace({ prefix, starts: [...starts, next] }))}
          />
        )}
      </Card>
    </>
  );
}
