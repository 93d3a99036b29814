// Tests the descriptor cache over a disk that counts its open files.

import { assert, assertEquals } from "@std/assert";
import type { DiskFile, OpenMode } from "./disk.ts";
import { RestingFiles } from "./resting_files.ts";
import { SimulatedDisk } from "./simulated_disk.ts";
import { StorageError } from "../storage_error.ts";

class CountingDisk extends SimulatedDisk {
  opened = 0;
  override open(path: string, mode: OpenMode): DiskFile {
    const file = super.open(path, mode);
    this.opened++;
    const close = file.close.bind(file);
    file.close = () => {
      this.opened--;
      close();
    };
    return file;
  }
}

Deno.test("idle files are closed and reopened on demand", async () => {
  const disk = new CountingDisk();
  const resting = new RestingFiles(disk, 4);
  const files = Array.from({ length: 50 }, (_, at) => resting.open(`/${at}`, "create"));
  for (const round of [1, 2, 3]) {
    for (const [at, file] of files.entries()) {
      file.write(new Uint8Array([at]), 0, 1, round);
      await file.syncData();
      assert(disk.opened <= 8, `${disk.opened} are open`);
    }
  }
  for (const [at, file] of files.entries()) {
    const bytes = new Uint8Array(4);
    file.readSync(bytes, 0);
    assertEquals([...bytes], [0, at, at, at]);
    file.close();
  }
  assertEquals([disk.opened, resting.awake], [0, 0]);
});

Deno.test("a file stays open until its writes are fsynced", async () => {
  const disk = new CountingDisk();
  const resting = new RestingFiles(disk, 0);
  const written = resting.open("/written", "create");
  const hint = resting.open("/hint", "create", true);
  for (const file of [written, hint]) file.write(new Uint8Array(1), 0, 1, 0);
  const wakeOthers = () => {
    for (let at = 0; at < 5; at++) resting.open(`/${Math.random()}`, "create");
  };
  wakeOthers();
  assertEquals(resting.awake, 2, "the written one, and the one that woke last");
  await written.sync();
  wakeOthers();
  wakeOthers();
  assertEquals(resting.awake, 1);
});

Deno.test("hitting the open-file limit lowers the number of cached files", async () => {
  const disk = new CountingDisk();
  const limited = Object.assign(disk, {
    open(path: string, mode: OpenMode): DiskFile {
      if (disk.opened >= 20) throw new StorageError("busy", `opening ${path}: EMFILE`);
      return CountingDisk.prototype.open.call(disk, path, mode);
    },
  });
  const resting = new RestingFiles(limited);
  for (let at = 0; at < 100; at++) {
    const file = resting.open(`/${at}`, "create");
    file.write(new Uint8Array([at]), 0, 1, 0);
    await file.syncData();
    resting.open("/0", "read").close();
  }
  assertEquals([resting.limit, resting.awake], [10, 10]);
});
