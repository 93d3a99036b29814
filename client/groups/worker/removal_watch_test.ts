// Who is believed that a group was removed (worker_io_test.ts has a worker that ends with it).

import { assertEquals, assertRejects } from "@std/assert";
import { FelixError } from "../../errors/felix_error.ts";
import type { HeldClaim } from "../claim_types.ts";
import { RemovalWatch } from "./removal_watch.ts";
import type { ReportedPosition } from "./removal_watch.ts";

/** A watch that has seen the group at 3, as `b1` said, and what it is told from then on. */
async function watching(later: ReportedPosition): Promise<() => Promise<number>> {
  let told: ReportedPosition = { position: 3n, broker: "b1" };
  const watch = new RemovalWatch("ns/orders/g", () => Promise.resolve(told));
  const polled = async (...offsets: bigint[]): Promise<number> => {
    const claims = offsets.map((offset) => ({
      offset,
      attempts: 1,
      release: () => Promise.resolve(),
    }));
    return (await watch.poll(0, () => Promise.resolve(claims as unknown as HeldClaim[]))).length;
  };
  await polled(0n, 1n, 2n);
  told = later;
  return () => polled(0n, 1n);
}

Deno.test("a broker that knew the position and knows none: it was removed", async () => {
  const polled = await watching({ position: null, broker: "b1" });
  const error = await assertRejects(polled, FelixError);
  assertEquals(error.code, "group_removed");
});

Deno.test("another broker that knows none may never have had it", async () => {
  const polled = await watching({ position: null, broker: "b2" });
  assertEquals(await polled(), 2);
});

Deno.test("a group that was set back goes on", async () => {
  const polled = await watching({ position: 0n, broker: "b1" });
  assertEquals(await polled(), 2);
});
