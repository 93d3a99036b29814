// What a restore adapts to the new place, and what it warns of (spec/backup.md §5).

import { assertEquals, assertMatch } from "@std/assert";
import type { BackupFolder } from "./folder.ts";
import { type Entry, type Manifest, type Resource, shardId } from "./manifest.ts";
import { confirmPlan, planRestore } from "./restore_plan.ts";
import type { Site } from "./site.ts";

const DAY = 86_400;
const ORDERS = { tenant_id: "t1", namespace: "ns", stream: "orders", shards: 1, durable: true };
const GROUPS = { tenant_id: "t1", namespace: "__felix", cache: "groups", shards: 1 };

/** Plans the restore of `source` as `name` into an empty cluster, from a backup of ten days ago. */
function plan(source: Resource, name: string, caches: Resource[] = [], entries = [] as string[]) {
  const empty = { features: [], entries: [], streams: [], caches: [] };
  const logs = [{ pieces: [{ bytes: 1 }] }];
  const manifest = {
    id: "b1",
    started_at: new Date(Date.now() - 10 * DAY * 1000).toISOString(),
    metadata: { ...empty, streams: [source], caches },
    shards: Object.fromEntries([source, ...caches].map((each) => [shardId(each, 0), logs])),
  } as unknown as Manifest;
  const site = { controlPlane: {}, metadata: () => Promise.resolve(empty) } as unknown as Site;
  const folder = { firstLacking: () => Promise.resolve() } as unknown as BackupFolder;
  return planRestore(site, folder, manifest, {
    selected: [{ source, target: { ...source, stream: name } }],
    entries: entries.map((name) => ({ type: "setting", name })),
    isWhole: entries.length > 0,
    readsAll: false,
  });
}

Deno.test("machines that the old cluster removed are not removed from the new one", async () => {
  const { entries } = await plan(ORDERS, "orders", [], ["removed_member.2", "region_bridges"]);
  assertEquals(entries.map(({ name }) => name), ["region_bridges"]);
});

Deno.test("a copy keeps its records for as long as the original had left", async () => {
  const weekly = { ...ORDERS, retention: { max_age_seconds: 7 * DAY } };
  const maxDays = ({ steps }: Awaited<ReturnType<typeof plan>>) =>
    Math.round(steps[0]!.target.retention!.max_age_seconds! / DAY);
  assertEquals(maxDays(await plan(weekly, "orders-old")), 17);
  const own = await plan(weekly, "orders");
  assertEquals(maxDays(own), 7);
  assertMatch(own.notes.join(), /retention is about to remove .* --as/);
  assertEquals((await plan(ORDERS, "orders")).notes, []);
});

Deno.test("a topic that is restored alone says that its groups' offsets are not", async () => {
  assertMatch((await plan(ORDERS, "orders", [GROUPS])).notes.join(), /Kafka .* not restored/);
  assertEquals((await plan(ORDERS, "orders-old", [GROUPS])).notes, []);
});

Deno.test("a tenant without credentials is a warning, and only a terminal is asked", async () => {
  const tenant: Entry = { type: "tenant", tenant_id: "t1" };
  const planOf = async (entries: Entry[], present: Entry[]) => {
    const metadata = { entries: present, streams: [], caches: [] };
    const site = { controlPlane: {}, metadata: () => Promise.resolve(metadata) } as unknown as Site;
    const manifest = { metadata: { ...metadata, entries } } as unknown as Manifest;
    const request = { selected: [], entries, isWhole: true, readsAll: false };
    return await planRestore(site, {} as BackupFolder, manifest, request);
  };
  const lockedOut = await planOf([tenant], []);
  assertMatch(lockedOut.warning ?? "", /cluster init --tenant t1/);
  assertEquals((await planOf([tenant], [tenant])).warning, null);
  assertEquals((await planOf([tenant, { ...tenant, type: "credential" }], [])).warning, null);

  const asked = (canAsk: boolean, question = lockedOut.question): string[] => {
    const all: string[] = [];
    confirmPlan({ canAsk, confirm: (text) => all.push(text) }, { ...lockedOut, question });
    return all;
  };
  assertEquals(asked(true), ["Restore it as it is?"]);
  assertEquals(asked(false), []);
  assertEquals(asked(false, "Restore the rest?"), ["Restore the rest?"]);
});
