// Property tests for job encodings, the timer queue, rate limits and per-key queues.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { Subqueues } from "../group/subqueues.ts";
import { RateWindow } from "../journal/rate_window.ts";
import { FieldWriter } from "../journal/fields.ts";
import { decodeTimer, encodeTimer, NEVER_MS } from "../journal/job_format.ts";
import {
  keyIn,
  stampedBytes,
  stampIn,
  StampKind,
  withoutStamp,
  writeStamped,
} from "../journal/job_stamp.ts";
import { compareTimers, TimerQueue } from "../journal/timer_queue.ts";

const time = fc.integer({ min: 0, max: NEVER_MS });
const name = fc.string({ unit: "grapheme", minLength: 1 });
const priority = fc.oneof(fc.nat(7), fc.integer());
const [attempts, request] = [fc.nat(0xffff), fc.nat(0xffff_ffff)];

Deno.test("a job's metadata header round-trips; its key and other headers stay", async () => {
  const stamp = { kind: fc.nat(2), name, priority, attempts, request, timeMs: time, link: time };
  // Three metadata blocks: empty, one header, and a key with two headers.
  const blocks = [
    "",
    "00000000010001610000000131",
    "01000000026b31000000020001610000000131000262630000000378797a",
  ].map((hex) => Uint8Array.fromHex(hex));
  const run = { ...stamp, kind: fc.constant(StampKind.producer), schedule: name };
  // A producer's stamp has no link: its place holds the length of the name, if a schedule follows.
  const stamps = fc.oneof(fc.record(stamp), fc.record({ ...stamp, addedMs: time }), fc.record(run))
    .map((stamp) => stamp.kind === StampKind.producer ? { ...stamp, link: 0 } : stamp);
  await fc.assert(fc.property(stamps, fc.constantFrom(...blocks), (stamp, block) => {
    const out = new FieldWriter(stampedBytes(block, stamp));
    writeStamped(out, block, stamp);
    const stamped = out.written.subarray(4);
    assertEquals([stampIn(stamped), stampIn(block)], [{ ...stamp }, null]);
    assertEquals([withoutStamp(stamped), keyIn(stamped)], [block, keyIn(block)]);
  }));
});

Deno.test("a delayed job round-trips through its journal encoding", async () => {
  const [payload, block, publisher] = [fc.uint8Array(), fc.uint8Array(), fc.option(name)];
  const body = fc.record({ payload, block, publisher, priority, attempts });
  const addedMs = fc.option(time, { nil: undefined });
  const head = fc.record({ dueMs: time, request, dedupeMs: time, addedMs });
  await fc.assert(fc.property(head, body, (head, body) => {
    const timer = { ...head, body: { ...body } };
    assertEquals(decodeTimer(encodeTimer(timer)), timer);
  }));
});

Deno.test("the timer heap pops in due order", async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(20), { size: "medium" }), fc.nat(5), (times, pruned) => {
      const timers = times.map((dueMs, version) => ({ dueMs, version, hash: -version }));
      const heap = new TimerQueue();
      for (const timer of timers) heap.push(timer);
      heap.prune(({ version }) => version % 5 !== pruned);
      const popped = Array.from({ length: heap.size }, () => heap.pop());
      timers.sort(compareTimers);
      assertEquals(popped, timers.filter(({ version }) => version % 5 !== pruned));
    }),
  );
});

Deno.test("the rate limit holds in every time window, also across changes of leader", async () => {
  const steps = fc.array(fc.tuple(fc.nat(400), fc.nat(6), fc.boolean()), { size: "medium" });
  await fc.assert(fc.property(steps, fc.boolean(), (steps, isTrusted) => {
    const deliveries: number[] = [];
    let [window, nowMs] = [new RateWindow(5, 1000), 0];
    for (const [pauseMs, wanted, failsOver] of steps) {
      const stored = window.store(nowMs, nowMs);
      nowMs += pauseMs;
      // The next leader's wall clock is as far ahead as a trusted one can be, or else an hour.
      const time = { nowMs, wallMs: nowMs + (isTrusted ? 10_000 : 3_600_000), isTrusted };
      if (failsOver) (window = new RateWindow(5, 1000)).restore(stored, time);
      const count = Math.min(wanted, window.allowance(nowMs));
      if (count > 0) window.spend(count, nowMs);
      deliveries.push(...Array(count).fill(nowMs));
    }
    assert(deliveries.every((atMs, index) => atMs - (deliveries[index - 5] ?? -Infinity) >= 1000));
    assertEquals(window.allowance(nowMs + 1000), 5);
  }));
});

Deno.test("a key's oldest job is delivered whenever its concurrency limit allows", async () => {
  const step = fc.tuple(fc.constantFrom("add", "take", "take", "finish", "return"), fc.nat(99));
  const steps = fc.array(step, { size: "large" });
  await fc.assert(fc.property(fc.integer({ min: 1, max: 2 }), steps, (perKey, steps) => {
    const subqueues = new Subqueues(perKey);
    const jobs: { offset: number; key: number; state: string }[] = [];
    const having = (state: string, key?: number) =>
      jobs.filter((job) => job.state === state && (key ?? job.key) === job.key);
    for (const [action, dice] of steps) {
      const held = having("held").at(dice % having("held").length);
      if (action === "add") {
        subqueues.place(jobs.length, Uint8Array.of(dice % 3), dice % 8, false);
        jobs.push({ offset: jobs.length, key: dice % 3, state: "waiting" });
      } else if (action === "take") {
        const allowed = [0, 1, 2].filter((key) => having("held", key).length < perKey)
          .flatMap((key) => having("waiting", key)[0]?.offset ?? []);
        const offset = subqueues.take((offset) => jobs[offset]!.state === "waiting");
        assert(offset === undefined ? allowed.length === 0 : allowed.includes(offset));
        if (offset !== undefined) jobs[offset]!.state = "held";
      } else if (held !== undefined) {
        held.state = action === "finish" ? "finished" : "waiting";
        subqueues[action === "finish" ? "finished" : "owed"](held.offset);
      }
    }
  }));
});
