// The fsync mode of a broker, from its setting to the files that it writes.

import { assertEquals, assertMatch } from "@std/assert";
import { SimulatedDisk } from "@felix/storage";
import { loadConfig, type LoadedConfig } from "../config/load.ts";
import { openStorage } from "./storage.ts";

Deno.test("fsync mode `shared` writes its file, and removes it at a clean stop", async () => {
  const env = {
    FELIX_DURABLE_STORAGE_DIR: "/data",
    FELIX_DURABLE_FSYNC_MODE: "shared",
    FELIX_CONTROLPLANE_URL: "https://127.0.0.1:1",
  };
  const { settings } = loadConfig({ args: [], env, readFile: () => null }) as LoadedConfig;
  assertEquals(settings.fsyncMode, "on_commit");
  const log = { info() {}, warn() {} };
  const disk = new SimulatedDisk();
  const storage = (await openStorage(settings, disk, "/data", log as never))!;
  const logs = await Promise.all(
    [0, 1].map((shard) =>
      storage.store.openLog("streams", { tenant: "t", namespace: "n", name: "s", shard })
    ),
  );
  for (let round = 0; round < 20; round++) {
    await Promise.all(logs.map((each) => each.append([{ payload: new Uint8Array(1) }])));
  }
  assertEquals(disk.list("/data/shared-fsync"), ["0"]);
  assertEquals([await storage.close(), disk.list("/data/shared-fsync")], [true, null]);
});

Deno.test("a weaker fsync mode says at startup what a power loss can cost", async () => {
  const rows = { on_commit: /^$/, shared: /^$/, periodic: /last 250 ms$/, none: /not flushed$/ };
  for (const [mode, expected] of Object.entries(rows)) {
    const env = { FELIX_DURABLE_STORAGE_DIR: "/data", FELIX_DURABLE_FSYNC_MODE: mode };
    const args = { args: [], env: { ...env, FELIX_CONTROLPLANE_URL: "https://127.0.0.1:1" } };
    const { settings } = loadConfig({ ...args, readFile: () => null }) as LoadedConfig;
    const warnings: string[] = [];
    const log = { info() {}, warn: (text: string) => warnings.push(text) };
    await (await openStorage(settings, new SimulatedDisk(), "/data", log as never))!.close();
    assertMatch(warnings.join(), expected);
  }
});
