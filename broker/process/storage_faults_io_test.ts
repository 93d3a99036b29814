// Injected disk faults fire as requested, once if so specified, and do not reach the underlying
// disk.

import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { SimulatedDisk, StorageError } from "@felix/storage";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { faultyDisk } from "./storage_faults.ts";

Deno.test("a fault file injects write and fsync failures into a disk", async () => {
  await using folder = await temporaryFolder();
  const path = `${folder.path}/faults`;
  const ask = (...lines: string[]) => Deno.writeTextFileSync(path, lines.join("\n"));
  const below = new SimulatedDisk();
  const disk = faultyDisk(below, path);
  await disk.makeDirectory("/data");
  const file = disk.open("/data/log", "create");
  const write = () => file.write(new Uint8Array(8), 0, 8, file.size());

  assertEquals(write(), 8);
  await file.syncData();

  ask("fsync=fail_once", "generation=1");
  await assertRejects(() => file.syncData(), StorageError);
  await file.syncData();
  ask("fsync=fail_once", "generation=2");
  await assertRejects(() => disk.syncDirectory("/data"), StorageError);
  await file.sync();
  ask("fsync=fail");
  await assertRejects(() => file.sync(), StorageError);
  await assertRejects(() => file.sync(), StorageError);

  ask("write=eio_once", "write_generation=1");
  assertThrows(write, StorageError);
  assertEquals(file.size(), 12, "half of it landed");
  assertEquals(write(), 8);
  ask("write=enospc");
  assertEquals(assertThrows(write, StorageError).code, "full");

  ask("fsync_delay_ms=30");
  const startedMs = performance.now();
  await file.sync();
  assertEquals(performance.now() - startedMs >= 25, true);
  file.close();
});
