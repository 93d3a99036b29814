// One cache: its keys by prefix, live, with put, edit and delete.

import type { CacheHandle, WatchItem } from "@felix/client";
import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { setParameters } from "../route.ts";
import { useScope } from "../scope.ts";
import { Action, flag, refuseInput } from "../ui/action.tsx";
import { ifOffered } from "../ui/diagnosis.ts";
import { type Feed, useFeed } from "../ui/feed.ts";
import { FilterField } from "../ui/filter_field.tsx";
import { count, duration, exactSize, type PayloadFormat, size } from "../ui/format.ts";
import { Incarnation } from "../ui/incarnation.tsx";
import { Badge, Card, Clipped, Facts, Heading } from "../ui/layout.tsx";
import { Payload, useFormat } from "../ui/payload.tsx";
import { useQuery } from "../ui/query.ts";
import { Empty, Loading, Problem } from "../ui/states.tsx";
import { PAGE_ROWS } from "../ui/page_size.ts";
import { Pager, Table } from "../ui/table.tsx";
import { type Entry, KeyPage } from "./key_page.ts";
import { bytesOf, editable } from "./value_form.ts";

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

/** Redraws the view every second. */
function useSeconds(): void {
  const [, tick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => tick(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
}

/** The page of the cache `name`. */
export function CachePage({ name }: { name: string }): JSX.Element {
  const { admin, data, link, command } = useScope();
  const cache = async () => (await data()).cache(name);
  const settings = useQuery(() => admin.caches.get(name), []);
  const stats = useQuery(async () => await (await cache()).stats(), [name]);
  return (
    <>
      <Heading title={name} parent={{ title: "Caches", href: link("caches") }}>
        <Action
          label="Put"
          needs={[["cache.write", name]]}
          title={`Put a key in ${name}`}
          tone="primary"
          effect="The text replaces an existing value and its expiry. Edit keeps the expiry."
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
          isEdit
          fields={{ maxBytes: { ...MAX_BYTES, initial: settings.data?.maxBytes ?? "" } }}
          command={({ maxBytes }) =>
            command("cache", "update", name, flag("max-bytes", maxBytes || "0"))}
          run={async ({ maxBytes }) => {
            await admin.caches.update(name, { maxBytes: Number(maxBytes) || null });
            return `Changed the size limit of ${name}`;
          }}
          onDone={() => {
            settings.reload();
            stats.reload();
          }}
        />
      </Heading>
      <Incarnation noun="cache" query={settings}>
        {stats.data && (
          <Facts
            facts={{
              Entries: count(stats.data.entries),
              Size: size(stats.data.bytes),
              "Size limit": stats.data.maxBytes === null ? "none" : exactSize(stats.data.maxBytes),
              Hits: count(stats.data.hits),
              Misses: count(stats.data.misses),
              Evictions: count(stats.data.evictions),
            }}
          />
        )}
        <Keys name={name} />
      </Incarnation>
    </>
  );
}

/** Replaces the value that a row shows, and keeps its expiry. */
function EditValue({ name, entry, remainingMs, format }: {
  name: string;
  entry: Entry;
  remainingMs: number | null | undefined;
  format: PayloadFormat;
}): JSX.Element {
  const { data, command } = useScope();
  const { key, value: shown } = entry;
  const [form, initial] = useMemo(() => editable(shown!, format), [shown, format]);
  const ttlMs = remainingMs === undefined ? "MS" : remainingMs ?? false;
  return (
    <Action
      label="Edit"
      needs={[["cache.write", name, key]]}
      title={`Edit ${key}`}
      effect="The key keeps its expiry. Nothing is written if its value has changed meanwhile."
      isEdit
      fields={{ value: { label: `Value as ${form}`, kind: "lines", initial, isOptional: true } }}
      command={({ value }) =>
        command("cache", "put", name, key, form === "text" ? value : { file: "FILE" }, {
          "ttl-ms": ttlMs,
        })}
      run={async ({ value }) => {
        const bytes = bytesOf(value, form);
        const cache = (await data()).cache(name);
        const stored = await cache.entry(key);
        const outdated =
          `${key} was changed or removed meanwhile. Close this, and look at it again.`;
        if (stored === null || stored.value.toHex() !== shown!.toHex()) refuseInput(outdated);
        if (stored.remainingMs === undefined) {
          refuseInput("The broker does not report the key's expiry. Upgrade it, or use Put.");
        }
        const options = {
          logId: stored.logId,
          ...stored.remainingMs && { ttlMs: stored.remainingMs },
        };
        if (await cache.putIf(key, bytes, stored.version, options) === null) refuseInput(outdated);
        return `Stored ${key}`;
      }}
      onDone={() => {}}
    />
  );
}

function Keys({ name }: { name: string }): JSX.Element {
  const { data, command, parameters } = useScope();
  const prefix = parameters.get("prefix") ?? "";
  // For each page visited so far, the key that the page starts after.
  const starts = parameters.getAll("after");
  const [snapshots, setSnapshots] = useState(0);
  const [format, formatControl] = useFormat();
  useSeconds();
  const cache = async () => (await data()).cache(name);
  const page = useMemo(() => new KeyPage(starts.at(-1), PAGE_ROWS), [
    prefix,
    starts.at(-1),
    snapshots,
  ]);
  useQuery(async () => page.measureClock(await cache()), [page], 500, (isMeasured) => isMeasured);
  const { isOpen, error } = useFeed(
    async () => follow(await cache(), prefix, page),
    (item) => {
      if (item.type === "change") page.apply(item);
      // After a resnapshot the watch may have missed deletions, so list the page's keys again.
      if (item.type === "resnapshot") setSnapshots((last) => last + 1);
    },
    [page],
  );
  const { isLoaded, next } = page;
  const timeLeft = (entry: Entry) => {
    const ms = page.remainingMs(entry);
    if (ms === null) return "no expiry";
    return ms === undefined ? "–" : duration(Math.max(0, ms));
  };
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
  const actions = (entry: Entry) => (
    <>
      <EditValue name={name} entry={entry} remainingMs={page.remainingMs(entry)} format={format} />
      {remove(entry)}
    </>
  );
  const tools = (
    <>
      {isOpen && <Badge tone="good">Live</Badge>}
      <FilterField
        label="Key prefix"
        placeholder="Key prefix, then Enter"
        value={prefix}
        apply={(prefix) => setParameters({ prefix, after: [] })}
      />
      {formatControl}
    </>
  );
  return (
    <Card title="Keys" tools={tools}>
      {error && <Problem error={error} />}
      {!isLoaded ? !error && <Loading /> : (
        <Table
          label="Keys"
          rows={page.entries()}
          rowKey={({ key }) => key}
          empty={<Empty title="No keys here" advice="Put one, or change the prefix." />}
          columns={[
            ["Key", ({ key }) => <Clipped text={key} />],
            ["Value", ({ value }) => <Payload bytes={value!} format={format} />, "wide"],
            ["Time left", timeLeft, "number"],
            ["Actions", actions, "actions"],
          ]}
        />
      )}
      {(starts.length > 0 || next !== undefined) && (
        <Pager
          text={`Page ${starts.length + 1}`}
          previous={starts.length > 0 &&
            (() => setParameters({ after: starts.slice(0, -1) }))}
          next={next !== undefined && (() => setParameters({ after: [...starts, next] }))}
        />
      )}
    </Card>
  );
}
