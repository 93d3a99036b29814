// Tests the real disk with no free file descriptors, with child processes, and as on Windows.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { StorageError } from "../storage_error.ts";
import { RealDisk } from "./real_disk.ts";

Deno.test("the real disk: a file is usable during fsync with no free descriptor", async () => {
  await using folder = await temporaryFolder("felix-descriptors-");
  const program = import.meta.resolve("./testing/no_descriptors_fixture.ts");
  const run = [Deno.execPath(), "run", "--allow-read", "--allow-write", program, folder.path];
  const { code, stdout, stderr } = await new Deno.Command("sh", {
    args: ["-c", 'ulimit -n 100 && exec "$@"', "sh", ...run],
  }).output();
  assertEquals(code, 0, new TextDecoder().decode(stderr));
  assertEquals(JSON.parse(new TextDecoder().decode(stdout)), {
    rounds: [[1, 1, 1], [2, 2, 2], [3, 3, 3]],
    refusal: "busy",
  });
  assertEquals([...await Deno.readFile(`${folder.path}/file`)], [1, 2, 3]);
  assertEquals((await Deno.stat(`${folder.path}/name`)).size, 0, "another file has that name now");
});

Deno.test("the real disk: a child process forked meanwhile retains no released lock", async () => {
  await using folder = await temporaryFolder("felix-lock-");
  const source = `for (let left = 200; left > 0; left--) new Deno.Command("true").outputSync();
    postMessage("done");`;
  const worker = new Worker(`data:text/javascript,${encodeURIComponent(source)}`, {
    type: "module",
  });
  let done = false;
  worker.onmessage = () => done = true;
  try {
    while (!done) {
      for (let round = 0; round < 100; round++) {
        const lock = new RealDisk().lock(`${folder.path}/LOCK`, "test");
        assert(lock !== null, "the lock was still held after its release");
        lock.release();
      }
      await new Promise((resolve) => setTimeout(resolve));
    }
  } finally {
    worker.terminate();
  }
});

Deno.test("on Windows a directory is not opened for an fsync", async () => {
  const missing = `${import.meta.dirname}/missing`;
  await new RealDisk("windows").syncDirectory(missing);
  await assertRejects(() => new RealDisk("linux").syncDirectory(missing), StorageError);
});
