// Catalog files: parsing, errors and the paths they report, and the effects of applying a file.

import { assertEquals, assertStrictEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { LogStore, SimulatedDisk } from "@felix/storage";
import { ListedCatalog } from "./catalog.ts";
import { CatalogError } from "./catalog_file.ts";
import { parseCatalog } from "./parse_catalog.ts";
import { freshCatalog } from "./testing/catalog_fixture.ts";

const YAML = `
tenants:
  - id: t1
    namespaces:
      - name: default
        streams:
          - { name: events }
          - { name: wide, shards: 8, routing: jump_hash, durable: false }
        caches: [{ name: sessions }, { name: events, shards: 4 }]
      - name: empty
  - id: t2
`;

Deno.test("a parsed catalog lists its tenants, streams and caches, with defaults filled in", () => {
  const scope = { tenant: "t1", namespace: "default" };
  const inMemory = { ...scope, durable: false, retention: {} };
  assertEquals(parseCatalog(YAML), {
    tenants: ["t1", "t2"],
    streams: [
      { ...inMemory, stream: "events", shards: 1, routing: "modulo" },
      { ...inMemory, stream: "wide", shards: 8, routing: "jump_hash" },
    ],
    caches: [{ ...scope, cache: "sessions", shards: 1 }, { ...scope, cache: "events", shards: 4 }],
  });
  assertEquals(parseCatalog("").tenants, []);
  assertEquals(parseCatalog("tenants:").tenants, []);
});

const NS = "tenants: [{ id: t, namespaces: [{ name: n, ";
const BAD: [string, string][] = [
  ["- 1", "the catalog: must be a map"],
  ["tenant: []", "tenant: unknown key"],
  ["tenants: 1", "tenants: must be a list"],
  ["tenants: [1]", "tenants[0]: must be a map"],
  ["tenants: [{}]", "tenants[0].id: must be a name"],
  ["tenants: [{ di: a }]", "tenants[0].di: unknown key; known here: id, namespaces"],
  ["tenants: [{ id: 7 }]", "tenants[0].id: must be a name, in quotes"],
  ["tenants: [{ id: a }, { id: a }]", 'tenants[1].id: "a" appears twice'],
  ["tenants: [{ id: a, name: b }]", "tenants[0].name: unknown key"],
  ["tenants: [{ id: a, namespaces: {} }]", "tenants[0].namespaces: must be a list"],
  [`${NS} stream: [] }] }]`, "tenants[0].namespaces[0].stream: unknown key"],
  [`${NS} streams: [{ shards: 1 }] }] }]`, "streams[0].name: must be a name"],
  [`${NS} streams: [{ name: s, shards: 0 }] }] }]`, "streams[0].shards: must be a whole number"],
  [`${NS} streams: [{ name: s, shards: 1025 }] }] }]`, "from 1 to 1024"],
  [`${NS} streams: [{ name: s, shards: "2" }] }] }]`, "streams[0].shards"],
  [`${NS} streams: [{ name: s, routing: hash }] }] }]`, "streams[0].routing: must be modulo"],
  [`${NS} streams: [{ name: s, durable: 1 }] }] }]`, "must be true or false"],
  [`${NS} streams: [{ name: s, retention: 1 }] }] }]`, "retention: must be a map"],
  [`${NS} streams: [{ name: s, retention: { seconds: 1 } }] }] }]`, "retention.seconds: unknown"],
  [
    `${NS} streams: [{ name: s, retention: { max_age_seconds: 0 } }] }] }]`,
    "retention.max_age_seconds: must be a whole number, 1 or more",
  ],
  [
    `${NS} streams: [{ name: s, retention: { max_size_bytes: -1 } }] }] }]`,
    "retention.max_size_bytes: must be a whole number, 1 or more",
  ],
  [`${NS} streams: [{ name: s }, { name: s }] }] }]`, 'streams[1].name: "s" appears twice'],
  [`${NS} caches: [{ name: c, routing: modulo }] }] }]`, "caches[0].routing: unknown key"],
  [`tenants: [{ id: "${"x".repeat(65_536)}" }]`, "longer than 65535 bytes"],
  ["tenants: [", "Flow sequence"],
];

for (const [text, part] of BAD) {
  Deno.test(`an invalid catalog is refused with: ${part}`, () => {
    const error = assertThrows(() => parseCatalog(text), CatalogError, part);
    assertEquals(error.message.includes("\n"), false);
  });
}

Deno.test("a YAML catalog with exponentially expanding aliases is refused", () => {
  const levels = Array.from({ length: 9 }, (_, level) => {
    const previous = level === 0 ? '"x"' : `*a${level - 1}`;
    return `a${level}: &a${level} [${Array(9).fill(previous).join(",")}]`;
  });
  for (const text of [levels.join("\n"), "a: &a [*a]"]) {
    assertThrows(() => parseCatalog(text), CatalogError, "over 4000000 characters");
  }
});

Deno.test("applying a catalog adds new entries and removes only unlisted ones", async () => {
  const catalog = freshCatalog();
  const first = await catalog.apply(parseCatalog(YAML));
  assertEquals(first.added, [
    "stream t1/default/events",
    "stream t1/default/wide",
    "cache t1/default/sessions",
    "cache t1/default/events",
  ]);
  assertEquals([...catalog.tenants], ["t1", "t2"]);
  const events = catalog.streams.find("t1", "default", "events")!;
  const wide = catalog.streams.find("t1", "default", "wide")!;
  assertEquals(wide.shards.length, 8);
  const second = await catalog.apply(parseCatalog(`
tenants:
  - id: t1
    namespaces:
      - name: default
        streams: [{ name: events }, { name: more, shards: 2 }]
        caches: [{ name: sessions }]
`));
  assertEquals(second, {
    added: ["stream t1/default/more"],
    removed: ["stream t1/default/wide", "cache t1/default/events"],
    refused: [],
  });
  assertStrictEquals(catalog.streams.find("t1", "default", "events"), events);
  assertEquals([events.active, wide.active], [true, false]);
  assertEquals(catalog.streams.find("t1", "default", "wide"), undefined);
  assertEquals(catalog.caches.find("t1", "default", "events"), undefined);
  assertEquals([...catalog.tenants], ["t1"]);
});

Deno.test("a changed shard count or routing is refused and not applied", async () => {
  const catalog = freshCatalog();
  await catalog.apply(parseCatalog(YAML));
  const change = await catalog.apply(
    parseCatalog(YAML.replace("shards: 8", "shards: 4").replace("shards: 4 }]", "shards: 2 }]")),
  );
  assertEquals(change.refused.map((refusal) => refusal.name), [
    "stream t1/default/wide",
    "cache t1/default/events",
  ]);
  assertStringIncludes(change.refused[0]!.error, "exists with a different shard count");
  assertEquals([change.added, change.removed], [[], []]);
  assertEquals(catalog.streams.find("t1", "default", "wide")!.shards.length, 8);
  assertEquals(catalog.caches.find("t1", "default", "events")!.shards.length, 4);
  const routing = await catalog.apply(parseCatalog(YAML.replace("jump_hash", "modulo")));
  assertEquals(routing.refused.length, 1);
});

const DURABLE = (settings: string) => `
tenants:
  - id: t1
    namespaces:
      - name: default
        streams: [{ name: orders, durable: true, ${settings} }]
`;
const keyOf = (shard: number) => ({ tenant: "t1", namespace: "default", name: "orders", shard });

async function storeOn(disk: SimulatedDisk, nowMicros: () => number): Promise<LogStore> {
  const settings = { segmentBytes: 100 };
  return await LogStore.open({ disk, root: "/data", settings, nowMicros, owner: "test" });
}

Deno.test("ST36: a stream's retention changes in place and overrides the broker's", async () => {
  let seconds = 0;
  const store = await storeOn(new SimulatedDisk(), () => seconds * 1_000_000);
  const catalog = freshCatalog(store, { maxAgeMicros: 60_000_000 });
  await catalog.apply(parseCatalog(DURABLE("shards: 1")));
  const log = await store.openLog("streams", keyOf(0));
  const append = async () => await log.append([{ payload: new Uint8Array(50) }]);
  for (seconds = 1; seconds <= 6; seconds++) await append();
  await store.retain();
  assertEquals([log.base, log.segments], [0, 6], "the broker's own bound: a minute");
  assertThrows(() => parseCatalog(DURABLE("retention: { max_age_seconds: 0 }")), CatalogError);
  const change = await catalog.apply(
    parseCatalog(DURABLE("retention: { max_age_seconds: 1, max_size_bytes: null }")),
  );
  assertEquals(change, { added: [], removed: [], refused: [] });
  assertEquals(log.base, 0, "not before the next look");
  seconds = 6;
  await store.retain();
  assertEquals([log.base, log.tail], [4, 6], "older than a second");
  seconds = 1000;
  await store.retain();
  assertEquals([log.base, log.segments], [5, 2], "the active segment is sealed first");
  await store.retain();
  assertEquals([log.base, log.segments], [6, 1], "also on a stream at rest");
  await catalog.apply(parseCatalog(DURABLE("retention: {}")));
  for (let at = 0; at < 5; at++) await append();
  seconds += 50;
  await store.retain();
  assertEquals([log.base, log.tail], [6, 11], "the broker's bound again");
  await store.close();
});

Deno.test("a retention limit that a stream does not set defaults to the broker's", async () => {
  const store = await storeOn(new SimulatedDisk(), () => 0);
  const catalog = freshCatalog(store, { maxBytes: 250 });
  await catalog.apply(parseCatalog(DURABLE("retention: { max_age_seconds: 9 }")));
  const log = await store.openLog("streams", keyOf(0));
  for (let at = 0; at < 6; at++) await log.append([{ payload: new Uint8Array(50) }]);
  await store.retain();
  assertEquals(log.base, 4);
  await store.close();
});

Deno.test("retention applies from the first record, also on a shard assigned later", async () => {
  const here = new Set([0]);
  const disk = new SimulatedDisk();
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 0, owner: "test" });
  const serves = ({ shard }: { readonly shard: number }) => here.has(shard);
  const catalog = freshCatalog(store, { maxBytes: 1 }, serves);
  await catalog.apply(parseCatalog(DURABLE("shards: 2")));
  here.add(1);
  const moved = { kind: "stream", tenant: "t1", namespace: "default", name: "orders" } as const;
  await catalog.shards.place({ ...moved, shard: 1 });
  for (const shard of [0, 1]) {
    const log = await store.openLog("streams", keyOf(shard));
    for (let at = 0; at < 3; at++) await log.append([{ payload: new Uint8Array(50_000) }]);
    assertEquals(log.segments, 3, "segments of 64 KiB");
    await store.retain();
    assertEquals(log.base, 2);
  }
  await store.close();
});

Deno.test("one damaged shard does not stop a stream's other shards", async () => {
  const disk = new SimulatedDisk();
  const first = await storeOn(disk, () => 0);
  await freshCatalog(first).apply(parseCatalog(DURABLE("shards: 3")));
  await (await first.openLog("streams", keyOf(2))).append([{ payload: new Uint8Array(9) }]);
  const path = `${first.directoryOf("streams", keyOf(2))}/00000000000000000000.log`;
  await first.close();
  disk.setBytes(path, disk.bytes(path).with(0, 0));
  const store = await storeOn(disk, () => 0);
  const catalog = freshCatalog(store);
  const change = await catalog.apply(parseCatalog(DURABLE("shards: 3")));
  assertEquals(change.refused.map(({ name }) => name), ["shard 2 of stream t1/default/orders"]);
  assertStringIncludes(change.refused[0]!.error, "SegmentMagic");
  const { shards } = catalog.streams.find("t1", "default", "orders")!;
  assertEquals(shards.map(({ served }) => served), [true, true, false]);
  await store.close();
});

Deno.test("only the shards placed on this broker are opened and served", async () => {
  const store = await storeOn(new SimulatedDisk(), () => 0);
  const here = new Set(["events/0"]);
  const catalog = freshCatalog(store, {}, ({ name, shard }) => here.has(`${name}/${shard}`));
  await catalog.apply(parseCatalog(`
tenants: [{ id: t1, namespaces: [{ name: ns,
  streams: [{ name: events, shards: 2, durable: true }],
  caches: [{ name: sessions, shards: 2 }] }] }]
`));
  const events = catalog.streams.find("t1", "ns", "events")!;
  const sessions = catalog.caches.find("t1", "ns", "sessions")!;
  const served = () => events.shards.map((shard) => [shard.served, shard.log !== null]);
  assertEquals(served(), [[true, true], [false, false]]);
  assertEquals([...sessions.elsewhere], [0, 1]);
  const open = () => sessions.logs!.map(({ served }) => served !== null);
  assertEquals([open(), store.logs.length], [[false, false], 1]);
  here.clear();
  here.add("events/1").add("sessions/0");
  const place = (kind: "stream" | "cache", name: string, shard: number) =>
    catalog.shards.place({ kind, tenant: "t1", namespace: "ns", name, shard });
  for (const shard of [0, 1]) {
    await place("stream", "events", shard);
    await place("cache", "sessions", shard);
  }
  assertEquals(served().map(([isServed]) => isServed), [false, true]);
  assertEquals([events.shards[1]!.log === null, ...sessions.elsewhere], [false, 1]);
  assertEquals([open(), store.logs.length], [[true, false], 2]);
  here.delete("sessions/0");
  await place("cache", "sessions", 0);
  assertEquals([open(), store.logs.length], [[false, false], 1]);
  await catalog.close();
  await store.close();
});

Deno.test("a catalog with a log store requires the cacheEnvironment option", async () => {
  const store = await storeOn(new SimulatedDisk(), () => 0);
  const open = () => new ListedCatalog({ streams: {}, cacheMemoryBytes: 1024, store });
  assertThrows(open, TypeError, "cacheEnvironment");
  await store.close();
});
