// The warnings of a broker with an erasure deadline.

import { assertEquals } from "@std/assert";
import { LogStore, SimulatedDisk } from "@felix/storage";
import { watchErasure } from "./erasure_watch.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };
const HOUR_MS = 3_600_000;

async function watched() {
  const settings = { eraseWithinMicros: 60_000_000 };
  const disk = new SimulatedDisk();
  const store = await LogStore.open({ disk, root: "/d", settings, nowMicros: () => 1, owner: "" });
  const lines: string[] = [];
  const note = (text: string, fields?: { code: string; directory?: string }) =>
    lines.push(fields?.directory ?? fields?.code ?? text);
  const check = watchErasure(store, "/d", 0, { info: note, warn: note } as never);
  const linesAt = (nowMs: number): string[] => {
    check(nowMs);
    return lines.splice(0);
  };
  return { store, linesAt };
}

Deno.test("a late erasure is reported every hour, until it has happened", async () => {
  const { store, linesAt } = await watched();
  const { erasure } = await store.openLog("caches", KEY);
  erasure!.noteLeaderBase(1);
  const lines = [0, 60_000, 61_000, 62_000, 61_000 + HOUR_MS].map(linesAt);
  assertEquals(lines, [[], [], ["erasure_overdue"], [], ["erasure_overdue"]]);
  erasure!.forgetLeaderBase();
  assertEquals(linesAt(2 * HOUR_MS), ["removed data is no longer overdue"]);
});

Deno.test("logs in set-aside/ are reported every hour", async () => {
  const { store, linesAt } = await watched();
  await store.openLog("caches", KEY);
  assertEquals(linesAt(0), []);
  await store.setAside("caches", KEY);
  const lines = [1000, 2000, 1000 + HOUR_MS].map(linesAt);
  assertEquals(lines, [["/d/set-aside"], [], ["/d/set-aside"]]);
});
