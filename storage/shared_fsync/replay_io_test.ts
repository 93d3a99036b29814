// On a real file system, the directory that keeps release 0.3.0 from ignoring a shared fsync file.

import { assertEquals, assertRejects } from "@std/assert";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { RealDisk } from "../disk/real_disk.ts";
import { INCOMING, removeLog } from "../log/remove_log.ts";
import { StorageError } from "../storage_error.ts";
import { LogStore } from "../store.ts";
import { guardDirectory } from "./shared_files.ts";

Deno.test("the guard fails every start of 0.3.0, and a later release clears it", async () => {
  await using folder = await temporaryFolder();
  const [disk, root] = [new RealDisk(), folder.path];
  await disk.makeDirectory(guardDirectory(root));
  for (let start = 0; start < 2; start++) {
    // This is how 0.3.0 clears the directory before it opens any log.
    const clear = () => removeLog(disk, `${root}/${INCOMING}/shared-fsync`);
    await assertRejects(clear, StorageError, "start-and-stop-a-newer-felix-first");
  }
  const store = await LogStore.open({ disk, root, nowMicros: () => 1, owner: "test" });
  await store.close();
  assertEquals(disk.list(`${root}/${INCOMING}`), []);
});
