// The semaphore limits concurrency in FIFO order, and a failure releases its permit.

import { assertEquals, assertRejects } from "@std/assert";
import { DEFAULT_REPLICATION_LIMITS, ReplicationThrottle } from "./replication_throttle.ts";
import { Semaphore } from "./semaphore.ts";

Deno.test("semaphore: later work waits until earlier work has finished or failed", async () => {
  const turns = new Semaphore(2);
  const begun: number[] = [];
  const works = [0, 1, 2, 3].map(() => Promise.withResolvers<void>());
  const done = works.map(({ promise }, at) =>
    turns.run(() => {
      begun.push(at);
      return promise;
    })
  );
  assertEquals(begun, [0, 1]);
  const failed = assertRejects(() => done[1]!);
  works[1]!.reject(new Error("away"));
  await failed;
  assertEquals(begun, [0, 1, 2]);
  for (const { resolve } of works) resolve();
  await Promise.all([done[0], done[2], done[3]]);
  assertEquals(begun, [0, 1, 2, 3]);
});

Deno.test("throttle: openings that never wait for I/O leave turns for heartbeats", async () => {
  const timers: (() => void)[] = [];
  const { opening } = new ReplicationThrottle(DEFAULT_REPLICATION_LIMITS, (_, run) => {
    timers.push(run);
    return () => {};
  });
  let opened = 0;
  for (let shard = 0; shard < 12; shard++) void opening.run(() => Promise.resolve(opened++));
  for (const expected of [4, 8, 12]) {
    for (let turn = 0; turn < 100; turn++) await null;
    assertEquals(opened, expected);
    for (const run of timers.splice(0)) run();
  }
});
