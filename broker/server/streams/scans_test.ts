// Scans take turns, and neither a failed nor a hung read keeps its place.

import { assertEquals, assertRejects } from "@std/assert";
import { Scans } from "./scans.ts";

Deno.test("four reads run at once, in order, and a failure reaches only its caller", async () => {
  const scans = new Scans();
  const started: number[] = [];
  let [running, most] = [0, 0];
  const reads = Array.from({ length: 20 }, (_, at) =>
    scans.run(async () => {
      started.push(at);
      most = Math.max(most, ++running);
      await new Promise((resolve) => setTimeout(resolve, 5));
      running--;
      if (at === 0) throw new RangeError();
      return at;
    }));
  await assertRejects(() => reads[0]!, RangeError);
  assertEquals(await Promise.all(reads.slice(1)), started.slice(1));
  assertEquals(most, 4);
});

Deno.test("hung reads do not stop the scans of other shards", async () => {
  const scans = new Scans();
  const hung = Promise.withResolvers<void>();
  const reads = Array.from({ length: 4 }, () => scans.run(() => hung.promise));
  assertEquals(await scans.run(() => Promise.resolve("page")), "page");
  hung.resolve();
  await Promise.all(reads);
  await new Promise((resolve) => setTimeout(resolve, 1));
});
