// Appends to a simulated file share a buffer, which no other state of that file may observe.

import { assertEquals, assertLess } from "@std/assert";
import { SimulatedDisk } from "./simulated_disk.ts";
import { contentOf, SimulatedFile } from "./simulated_file.ts";

const PAGE = new Uint8Array(8192).fill(1);

Deno.test("appends to a simulated file rarely copy it", () => {
  const file = new SimulatedFile("/a", contentOf(new Uint8Array(0)), new SimulatedDisk());
  const buffers = new Set<ArrayBufferLike>();
  for (let count = 0; count < 200; count++) {
    file.write(PAGE, 0, PAGE.length, file.size());
    buffers.add(file.content.bytes.buffer);
  }
  assertLess(buffers.size, 30);
});

Deno.test("writes after a kill or a crash do not change the other disks", async () => {
  const disk = new SimulatedDisk();
  const file = disk.open("/a", "create");
  file.write(PAGE, 0, PAGE.length, 0);
  await file.sync();
  const killed = disk.afterKill();
  const crashed = disk.afterCrash({ names: "kept", data: "lost" });
  file.write(Uint8Array.of(2, 2), 0, 2, PAGE.length);
  killed.open("/a", "write").write(Uint8Array.of(3), 0, 1, PAGE.length + 1);
  file.write(Uint8Array.of(4), 0, 1, PAGE.length - 1);
  const endOf = (each: SimulatedDisk) => [...each.bytes("/a").subarray(PAGE.length - 1)];
  assertEquals([disk, killed, crashed].map(endOf), [[4, 2, 2], [1, 0, 3], [1]]);
});
