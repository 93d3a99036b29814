// Metadata sync: the catalog and assignments, also while the control plane is unreachable.

import { silentLog } from "@felix/service";
import { assertEquals } from "@std/assert";
import { StorageError } from "@felix/storage";
import type { CatalogShard } from "../../catalog/catalog.ts";
import type { ListedStream } from "../../catalog/catalog_file.ts";
import { freshCatalog } from "../../catalog/testing/catalog_fixture.ts";
import { ClusterMap } from "./cluster_map.ts";
import { MetadataSync } from "./metadata_sync.ts";
import { MetadataCache } from "./metadata_cache.ts";
import { ControlPlane } from "../control_plane/control_plane_client.ts";
import { assignmentOf } from "../testing/cluster_fixture.ts";

const STREAM = {
  tenant_id: "t1",
  namespace: "ns",
  stream: "s",
  shards: 2,
  durable: true,
  retention: { max_age_seconds: 5, max_size_bytes: null },
};
const inMemory = (stream: string) => ({ ...STREAM, stream, durable: false });
const node = (id: string, routable = true) => ({
  node: { node_id: id, spec: { advertise_addr: `10.0.0.${id.length}:1`, client_addr: `${id}:5` } },
  placement: { routable },
});
const shard = (index: number) =>
  ({ kind: "stream", tenant: "t1", namespace: "ns", name: "s", shard: index }) as const;

/** Sets up broker `me` and a control plane with a stream whose shards `me` and `other` lead. */
function world() {
  const answers: Record<string, unknown[]> = {
    "shard-assignments": [
      assignmentOf("s", { leader: "me" }),
      assignmentOf("s", { shard: 1, leader: "other", generation: 3 }),
    ],
    tenants: [{ tenant_id: "t1" }],
    streams: [STREAM],
    caches: [],
    revocations: [],
  };
  const nodes: unknown[] = [node("me"), node("other")];
  const state = {
    isUnreachable: false,
    isDiskFull: false,
    saved: null as string | null,
    nodes,
    answers,
  };
  const changes: object[] = [];
  /** Publishes a change that sets the stream `name` to `stream`; `null` deletes it. */
  const change = (name: string, stream: object | null) =>
    changes.push({ seq: 2 + changes.length, key: inMemory(name), stream });
  const fetch = (input: URL | RequestInfo): Promise<Response> => {
    if (state.isUnreachable) return Promise.reject(new TypeError("away"));
    const { pathname, searchParams } = new URL(String(input));
    const [, , name, kind] = pathname.split("/");
    if (name !== "nodes" && !(name! in answers)) {
      return Promise.resolve(new Response("", { status: 404 }));
    }
    if (name === "nodes") return Promise.resolve(Response.json({ items: state.nodes }));
    if (name === "streams" && kind === "changes") {
      const items = changes.slice(Number(searchParams.get("since")) - 2);
      return Promise.resolve(Response.json({ items, next_seq: 2 + changes.length }));
    }
    const items = kind === "snapshot" ? answers[name!] : [];
    return Promise.resolve(Response.json({ items, next_seq: 2 }));
  };
  const file = { read: () => state.saved, write: (text: string) => void (state.saved = text) };
  const start = async (storeId: string | null = null) => {
    const map = new ClusterMap({ node_id: "me", addr: "me:5" }, storeId);
    const placed: CatalogShard[] = [];
    const applied: string[][] = [];
    const deleted: (number | undefined)[] = [];
    const listed: ListedStream[] = [];
    const catalog = freshCatalog();
    let stopping = new AbortController();
    const member = new MetadataSync({
      map,
      memory: new MetadataCache(file),
      controlPlane: new ControlPlane({ urls: ["http://cp"], token: () => "", fetch }),
      syncIntervalMs: 1,
      apply: async (change) => {
        const { streams, deleted: gone = [] } = change;
        listed.push(...streams);
        deleted.push(...gone.map(({ incarnation }) => incarnation));
        applied.push(streams.map(({ stream }) => stream));
        return (await catalog.apply(change)).refused;
      },
      place: (moved) => {
        placed.push(moved);
        if (state.isDiskFull) return Promise.reject(new StorageError("full", "no space"));
        return Promise.resolve();
      },
      log: silentLog,
      nowMs: () => 0,
      sleep: () => Promise.resolve(stopping.abort()),
    });
    await member.start(stopping.signal);
    const follow = () => {
      stopping = new AbortController();
      return member.run(stopping.signal);
    };
    const isStopped = () => stopping.signal.aborted;
    return { map, placed, applied, listed, catalog, deleted, follow, isStopped };
  };
  return { state, start, change };
}

Deno.test("a broker learns the catalog, its own shards and the other shards' leaders", async () => {
  const { start, state } = world();
  const { map, placed, applied, listed } = await start();
  assertEquals([applied, placed.length], [[["s"]], 2]);
  assertEquals([map.serves(shard(0)), map.serves(shard(1))], [true, false]);
  assertEquals(map.ownerOf(shard(0)), { node_id: "me", addr: "me:5", generation: 1n });
  assertEquals(map.ownerOf(shard(1)), { node_id: "other", addr: "other:5", generation: 3n });
  assertEquals(map.ownerOf(shard(2)), { generation: 0n, unavailable: "not_assigned" });
  assertEquals(map.brokers().map(({ node_id }) => node_id), ["me", "other"]);
  const [{ retention } = { retention: null }] = listed;
  assertEquals(retention, { maxAgeMicros: 5_000_000 });
  state.nodes = [node("me"), node("other", false)];
  const later = await start();
  assertEquals(later.map.ownerOf(shard(1)), { generation: 3n, unavailable: "owner_unavailable" });
  assertEquals(later.map.brokers().length, 1);
});

Deno.test("adding or deleting one stream does not touch the others", async () => {
  const { start, state, change } = world();
  state.answers["streams"] = Array.from({ length: 3000 }, (_, at) => inMemory(`s${at}`));
  const { applied, catalog, follow } = await start();
  change("new", inMemory("new"));
  await follow();
  assertEquals([applied.slice(1), catalog.streams.list().length], [[["new"]], 3001]);
  change("s7", null);
  await follow();
  assertEquals([applied.slice(2), catalog.streams.list().length], [[[]], 3000]);
  assertEquals(catalog.streams.find("t1", "ns", "s7"), undefined);
});

Deno.test("a stream that the broker cannot create is retried on every catalog change", async () => {
  const { start, change } = world();
  // The broker cannot create stream `s`: it is durable, and this catalog has no log store.
  const { applied, follow } = await start();
  await follow();
  for (const name of ["a", "b", "s", "c"]) {
    change(name, inMemory(name));
    await follow();
  }
  assertEquals(applied, [["s"], ["s", "a"], ["s", "b"], ["s"], ["c"]]);
});

Deno.test("a later snapshot removes the streams that were deleted or recreated", async () => {
  const { start, state } = world();
  state.answers["streams"] = ["gone", "anew", "same"].map(inMemory);
  const { map, catalog } = await start();
  const items = [{ ...inMemory("anew"), incarnation: 2 }, inMemory("same")];
  map.streams.applySnapshot({ items, next_seq: 9 });
  map.caches.restore([{ tenant_id: "t1", namespace: "ns", cache: "c", shards: 1 }]);
  const { added, removed } = await catalog.apply(map.takeCatalog());
  assertEquals(added, ["stream t1/ns/anew", "cache t1/ns/c"]);
  assertEquals(removed, ["stream t1/ns/anew", "stream t1/ns/gone"]);
  map.caches.restore([]);
  assertEquals((await catalog.apply(map.takeCatalog())).removed, ["cache t1/ns/c"]);
});

Deno.test("without the control plane, a broker serves from cached metadata", async () => {
  const { start, state } = world();
  state.isUnreachable = true;
  assertEquals((await start()).isStopped(), true, "it waits when it knows nothing");
  state.isUnreachable = false;
  await start();
  state.isUnreachable = true;
  const { map, applied, isStopped } = await start();
  assertEquals([isStopped(), applied, map.serves(shard(0))], [false, [["s"]], true]);
  assertEquals(map.ownerOf(shard(1)).node_id, "other");
});

Deno.test("a restarted broker knows the enabled fleet features before it registers", async () => {
  const { start, state } = world();
  const { map } = await start();
  state.saved = JSON.stringify({ map: { ...map.save(), features: ["deno_0_12"] } });
  for (const _restart of [1, 2]) assertEquals([...(await start()).map.features], ["deno_0_12"]);
});

Deno.test("while the control plane is unreachable, all brokers count as reachable", async () => {
  const { start, state } = world();
  state.nodes = [node("me"), node("other", false)];
  const { map, follow } = await start();
  assertEquals(map.ownerOf(shard(1)).unavailable, "owner_unavailable");
  state.isUnreachable = true;
  await follow();
  assertEquals(map.ownerOf(shard(1)).addr, "other:5");
});

Deno.test("a shard that cannot be opened is tried again", async () => {
  const { start, state } = world();
  state.isDiskFull = true;
  const { placed, follow } = await start();
  state.isDiskFull = false;
  await follow();
  assertEquals(placed, [shard(0), shard(1), shard(0), shard(1)]);
});

Deno.test("a stream missing from a metadata snapshot does not have its files deleted", async () => {
  const { start, state } = world();
  for (const incarnation of [7, 7, 8]) {
    state.answers["streams"] = [{ ...STREAM, incarnation }];
    assertEquals((await start()).deleted, [], "made anew or not");
  }
  state.answers["streams"] = [];
  const { applied, deleted } = await start();
  assertEquals([applied, deleted], [[[]], []]);
});

Deno.test("a broker refuses to serve shards assigned to another data directory", async () => {
  const { start, state } = world();
  const stores = (me: string) => [assignmentOf("s", { leader: "me", stores: { me } })];
  state.answers["shard-assignments"] = stores("disk 1");
  const refused = async (storeId: string) => {
    const { map } = await start(storeId);
    const { unavailable = "served" } = map.ownerOf(shard(0));
    return [map.serves(shard(0)), map.refused().length, unavailable];
  };
  assertEquals(await refused("disk 1"), [true, 0, "served"]);
  assertEquals(await refused("disk 2"), [false, 1, "owner_unavailable"]);
  state.answers["shard-assignments"] = stores("disk 2");
  assertEquals(await refused("disk 2"), [true, 0, "served"], "somebody gave the records up");

  state.answers["shard-assignments"] = [assignmentOf("s", { leader: "me" })];
  state.saved = null;
  state.nodes = [{ ...node("me"), node: { ...node("me").node, status: { store_id: "disk 1" } } }];
  assertEquals(await refused("disk 2"), [false, 1, "owner_unavailable"], "of an earlier release");
  state.answers["streams"] = [{ ...STREAM, durable: false }];
  assertEquals(await refused("disk 2"), [true, 0, "served"], "there is nothing on disk of it");
});

Deno.test("a stream's shards are reconfigured once when it changes to Quorum", async () => {
  const { start, change } = world();
  const { placed, follow } = await start();
  for (const expected of [[shard(0), shard(1)], []]) {
    placed.length = 0;
    change("s", { ...STREAM, consistency: "Quorum" });
    await follow();
    assertEquals(placed, expected);
  }
});

Deno.test("revocations are known after a restart without the control plane", async () => {
  const { start, state } = world();
  state.answers["revocations"] = [{ id: "a" }];
  await start();
  state.isUnreachable = true;
  const { map } = await start();
  assertEquals([map.isRevoked("a"), map.isRevoked("b")], [true, false]);
});
