// When a worker concludes that its group was deleted (worker_io_test.ts tests how it then ends).

import { assertEquals, assertRejects } from "@std/assert";
import { FelixError } from "../../errors/felix_error.ts";
import type { HeldClaim } from "../claim_types.ts";
import { RemovalWatch } from "./removal_watch.ts";
import type { ReportedPosition } from "./removal_watch.ts";

/**
 * Creates a `RemovalWatch` to which broker `b1` has reported position 3; further checks get
 * `later`. The returned function polls through the watch.
 */
async function watching(later: ReportedPosition): Promise<() => Promise<number>> {
  let reported: ReportedPosition = { position: 3n, broker: "b1" };
  const watch = new RemovalWatch("ns/orders/g", () => Promise.resolve(reported));
  const polled = async (...offsets: bigint[]): Promise<number> => {
    const claims = offsets.map((offset) => ({
      offset,
      attempts: 1,
      release: () => Promise.resolve(),
    }));
    return (await watch.poll(0, () => Promise.resolve(claims as unknown as HeldClaim[]))).length;
  };
  await polled(0n, 1n, 2n);
  reported = later;
  return () => polled(0n, 1n);
}

Deno.test("a group counts as deleted if the same broker stops reporting its position", async () => {
  const polled = await watching({ position: null, broker: "b1" });
  const error = await assertRejects(polled, FelixError);
  assertEquals(error.code, "group_removed");
});

Deno.test("a worker does not conclude from another broker that its group was deleted", async () => {
  const polled = await watching({ position: null, broker: "b2" });
  assertEquals(await polled(), 2);
});

Deno.test("a worker does not mistake a seek to an earlier offset for group deletion", async () => {
  const polled = await watching({ position: 0n, broker: "b1" });
  assertEquals(await polled(), 2);
});

Deno.test("a lagging subject of an ordered group costs no request for the position", async () => {
  const requestsIf = async (isOrdered: boolean): Promise<number> => {
    let requests = 0;
    const watch = new RemovalWatch("ns/orders/g", () => {
      requests++;
      return Promise.resolve({ position: 1n, broker: "b1" });
    });
    for (const offset of [9n, 5n, 3n]) {
      const claim = { offset, attempts: 1, isOrdered } as HeldClaim;
      await watch.poll(0, () => Promise.resolve([claim]));
    }
    return requests;
  };
  assertEquals(await requestsIf(true), 1, "only the request for the first position");
  assertEquals(await requestsIf(false), 3);
});

Deno.test("an ordered group that was first seen at offset 0 is still found deleted", async () => {
  let position: bigint | null = 0n;
  const watch = new RemovalWatch("ns/orders/g", () => Promise.resolve({ position, broker: "b1" }));
  const polled = (offset: bigint) => {
    const claim = { offset, attempts: 1, isOrdered: true, release: () => Promise.resolve() };
    return watch.poll(0, () => Promise.resolve([claim as unknown as HeldClaim]));
  };
  await polled(0n);
  await new Promise((resolve) => setTimeout(resolve, 1050));
  position = 40n;
  await polled(50n);
  position = null;
  assertEquals((await assertRejects(() => polled(0n), FelixError)).code, "group_removed");
});
