// `felix log` on a root whose newest records are only in the shared fsync file.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { LogStore } from "../store.ts";
import { runCommand } from "./run_command.ts";
import { textRecord } from "./testing/log_fixture.ts";

const KEYS = [0, 1].map((shard) => ({ tenant: "t", namespace: "n", name: "s", shard }));

Deno.test("after a crash, reads include the shared file, and a repair replays it", async () => {
  const common = { nowMicros: () => 1, owner: "test" };
  const before = new SimulatedDisk();
  const store = await LogStore.open({ ...common, disk: before, root: "/data", sharedFsync: {} });
  const logs = await Promise.all(KEYS.map((key) => store.openLog("streams", key)));
  for (let order = 0; order < 20; order++) {
    await Promise.all(logs.map((log) => log.append([textRecord(`order ${order}`)])));
  }
  // The segments end in zeroes, which alone would be reported as torn.
  const disk = before.afterCrash({ names: "lost", data: "sized" });
  const run = async (...args: string[]) => {
    let text = "";
    const write = (more: string) => void (text += more);
    const host = { ...common, disk, here: "/", out: write, err: write };
    assertEquals(await runCommand(host, ["log", ...args]), 0);
    return text;
  };
  const directory = store.directoryOf("streams", KEYS[0]!);
  assertStringIncludes(await run("verify", "/data"), "logs: 2, damaged: 0");
  assertStringIncludes(await run("dump", directory), "order 19");
  assertEquals(disk.operations, 0);
  disk.rename("/data/shared-fsync/0", "/away");
  assertStringIncludes(await run("dump", "--until", "1", directory), "shared-fsync/0 is missing");
  disk.rename("/away", "/data/shared-fsync/0");
  assertStringIncludes(
    await run("repair", directory, "--yes"),
    "wrote the records of /data/shared",
  );
  const dump = await run("dump", directory);
  assert(dump.includes("order 19") && !dump.includes("shared-fsync"), dump);
});
