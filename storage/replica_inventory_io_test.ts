// Distinguishes lost data from deliberately removed data, across crashes, copies and downgrades.

import { assertEquals, assertThrows } from "@std/assert";
import { cpSync } from "node:fs";
import { temporaryFolder } from "../tests/support/temporary_folder.ts";
import type { Disk } from "./disk/disk.ts";
import { RealDisk } from "./disk/real_disk.ts";
import { CRASH_SHAPES, SimulatedDisk } from "./disk/simulated_disk.ts";
import { StorageError } from "./storage_error.ts";
import { LogStore } from "./store.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };

async function open(disk: Disk, root = "/data") {
  const store = await LogStore.open({ disk, root, nowMicros: () => 1, owner: "test" });
  const directory = store.directoryOf("streams", KEY);
  const loss = await store.replicas.findLostTail(directory);
  const log = await store.openLog("streams", KEY);
  const checkBase = () => store.replicas.checkBase(directory, log.base);
  return { store, directory, loss, log, checkBase, [Symbol.asyncDispose]: () => store.close() };
}

/** A replicated log of three sealed segments with one record each. */
async function replicated(disk: Disk, root?: string) {
  const opened = await open(disk, root);
  const { store, directory, log } = opened;
  await store.replicas.register(directory, log);
  await log.generations.accept(1, "a");
  for (let at = 0; at < 3; at++) {
    await log.append([{ payload: new Uint8Array(1) }]);
    await log.roll();
  }
  return opened;
}

Deno.test("inventory: a crash in a trim or reset is not mistaken for a lost segment", async () => {
  const disk = new SimulatedDisk();
  const { log } = await replicated(disk);
  const crashes: SimulatedDisk[] = [];
  disk.beforeOperation = () => crashes.push(...CRASH_SHAPES.map((shape) => disk.afterCrash(shape)));
  await log.trimBefore(2);
  await log.reset(9);
  const bases = new Set<number>();
  for (const crashed of crashes) {
    const { checkBase, log } = await open(crashed);
    checkBase();
    bases.add(log.base);
  }
  assertEquals([...bases].sort(), [0, 1, 2, 9]);
});

Deno.test("inventory: a deliberately removed log is not reported missing", async () => {
  const { store, directory } = await replicated(new SimulatedDisk());
  await store.removeLog("streams", KEY);
  assertEquals(await store.replicas.findLostTail(directory), null);
});

Deno.test("inventory: a copied data directory is flagged as restored only once", async () => {
  await using folder = await temporaryFolder();
  const [original, copy] = [`${folder.path}/original`, `${folder.path}/copy`];
  await (await replicated(new RealDisk(), original)).store.close();
  const isUnverified = async (root: string) => {
    await using opened = await open(new RealDisk(), root);
    await opened.store.replicas.markVerified(opened.directory);
    return opened.loss !== null;
  };
  cpSync(original, copy, { recursive: true });
  assertEquals([await isUnverified(copy), await isUnverified(copy)], [true, false]);
  assertEquals(await isUnverified(original), false);
  Deno.writeTextFileSync(`${original}/restored`, "");
  assertEquals([await isUnverified(original), await isUnverified(original)], [true, false]);
});

Deno.test("inventory: a missing first segment is damage, unless an older release ran", async () => {
  await using folder = await temporaryFolder();
  const { store, directory } = await replicated(new RealDisk(), folder.path);
  await store.close();
  Deno.removeSync(`${directory}/${"0".repeat(20)}.log`);
  {
    await using opened = await open(new RealDisk(), folder.path);
    assertThrows(opened.checkBase, StorageError, "offsets 0 to 0 are missing");
  }
  Deno.writeTextFileSync(`${folder.path}/LOCK`, "pid 7, since 2026-01-01T00:00:00.000Z");
  await using opened = await open(new RealDisk(), folder.path);
  opened.checkBase();
});
