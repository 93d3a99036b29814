// Simulates a power loss after every operation while a log is removed, and again while the next
// start resumes the removal. The log is intact or gone, and its successor is empty (spec/storage.md
// §2.1).

import { assert, assertEquals } from "@std/assert";
import { SimulatedDisk } from "@felix/storage";
import { everyCrash } from "../crash_points.ts";
import { readAll } from "./history.ts";
import { KEY, logsOf, untilPowerLoss } from "./simulated_log.ts";

const { openStore } = logsOf(160);
const RECORDS = 12;

/** The last stage of the log's removal that the scenario completed before the power loss. */
type Stage = "filled" | "asked" | "removed" | "";

async function live(disk: SimulatedDisk): Promise<Stage> {
  let stage: Stage = "";
  await untilPowerLoss(disk, async () => {
    const store = await openStore(disk);
    const log = await store.openLog("streams", KEY);
    for (let at = 0; at < RECORDS; at++) await log.append([{ payload: new Uint8Array([at]) }]);
    stage = "filled";
    await log.roll();
    stage = "asked";
    await store.removeLog("streams", KEY);
    stage = "removed";
    await store.close();
  });
  return stage;
}

Deno.test("after a crash during its removal, a log is either intact or gone", async () => {
  const { states } = await everyCrash({
    live,
    recover: (disk) => openStore(disk),
    async check(disk, stage) {
      const store = await openStore(disk);
      assertEquals(await store.verify(), []);
      const records = await readAll(await store.openLog("streams", KEY));
      const counts = { "": null, filled: [RECORDS], asked: [0, RECORDS], removed: [0] }[stage];
      assert(counts?.includes(records.length) ?? true, `${stage}: ${records.length} records`);
    },
  });
  assert(states > 100, `${states} states`);
});

Deno.test("a recreated stream has a separate log, which is removed independently", async () => {
  const store = await openStore(new SimulatedDisk());
  const first = { ...KEY, incarnation: 7 };
  const second = { ...KEY, incarnation: 2 ** 53 - 1 };
  const keys = [KEY, first, second];
  for (const key of keys) {
    await (await store.openLog("streams", key)).append([{ payload: new Uint8Array(1) }]);
  }
  await store.removeLog("streams", first);
  assertEquals(keys.map((key) => store.has("streams", key)), [true, false, true]);
  assertEquals((await store.openLog("streams", first)).tail, 0);
  await store.removeLog("streams", { ...KEY, name: "never there" });
});

Deno.test("renaming an old log directory gives its records to a recreated stream", async () => {
  const disk = new SimulatedDisk();
  const [before, after] = [{ ...KEY, incarnation: 7 }, { ...KEY, incarnation: 8 }];
  let store = await openStore(disk);
  await (await store.openLog("streams", before)).append([{ payload: new Uint8Array(1) }]);
  const from = store.directoryOf("streams", before);
  const to = store.directoryOf("streams", after);
  await store.close();
  assertEquals(to, from.replace(/\.7$/, ".8"));
  await disk.makeDirectory(to);
  for (const name of disk.list(from)!) disk.rename(`${from}/${name}`, `${to}/${name}`);
  store = await openStore(disk);
  assertEquals((await store.openLog("streams", after)).tail, 1);
  await store.close();
});
