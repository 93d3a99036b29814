// The limit on bytes in flight, with a sender that always has data, on a model of a link.

import { assert, assertEquals, assertLess } from "@std/assert";
import fc from "fast-check";
import { FlightLimit } from "./flight_limit.ts";

const FRAME_BYTES = 16_000;

class Sender {
  readonly limit = new FlightLimit();
  readonly #answers: { sequence: bigint; atMs: number }[] = [];
  /** The peer answers only at multiples of this time, if it is set. */
  pauseMs = 0;
  #nowMs = 0;
  #freeMs = 0;
  #sentBytes = 0;
  #sequence = 0n;

  constructor(public bytesPerMs: number, public roundTripMs: number) {
    this.#ping();
    this.#awaitAnswer();
  }

  /** Returns the longest wait in the link's queue, and the share of its rate that was used. */
  run(durationMs: number) {
    const startMs = this.#nowMs;
    const startBytes = this.#sentBytes;
    let queueMs = 0;
    while (this.#nowMs < startMs + durationMs) {
      while (this.#sentBytes < this.limit.sendLimit) {
        const bytes = Math.min(FRAME_BYTES, this.limit.sendLimit - this.#sentBytes);
        this.#sentBytes += bytes;
        this.#freeMs = Math.max(this.#freeMs, this.#nowMs) + bytes / this.bytesPerMs;
        if (this.limit.needsPing(this.#sentBytes)) this.#ping();
      }
      queueMs = Math.max(queueMs, this.#freeMs - this.#nowMs);
      this.#awaitAnswer();
    }
    const share = (this.#sentBytes - startBytes) / (this.#nowMs - startMs) / this.bytesPerMs;
    return { queueMs, share };
  }

  #ping() {
    const dueMs = Math.max(this.#freeMs, this.#nowMs) + this.roundTripMs;
    const atMs = this.pauseMs === 0 ? dueMs : Math.ceil(dueMs / this.pauseMs) * this.pauseMs;
    this.#answers.push({ sequence: ++this.#sequence, atMs });
    this.limit.pinged(this.#sequence, this.#sentBytes, this.#nowMs);
  }

  #awaitAnswer() {
    const answer = this.#answers.shift();
    assert(answer !== undefined, "a blocked sender awaits an answer");
    this.#nowMs = Math.max(this.#nowMs, answer.atMs);
    this.limit.answered(answer.sequence, this.#nowMs);
    if (this.limit.needsPing(this.#sentBytes)) this.#ping();
  }
}

/** From 2 Mbit/s to 1 Gbit/s. */
const RATE = fc.integer({ min: 0, max: 90 }).map((step) => 250 * 2 ** (step / 10));
const ROUND_TRIP = fc.integer({ min: 3, max: 400 });

Deno.test("flight limit: soon fills any link, with a short queue", async () => {
  await fc.assert(fc.property(RATE, ROUND_TRIP, (bytesPerMs, roundTripMs) => {
    const sender = new Sender(bytesPerMs, roundTripMs);
    const first = sender.run(3 * roundTripMs + 300);
    const seemsFast = bytesPerMs > 6000;
    assertLess(first.queueMs, seemsFast ? 3000 : roundTripMs + 1050);
    assertLess(0.4, first.share);
    sender.run(first.queueMs);
    const { queueMs, share } = sender.run(10_000);
    assertLess(queueMs, roundTripMs + 300);
    assertLess(0.9, share);
  }));
});

Deno.test("flight limit: follows a link whose rate changes", async () => {
  await fc.assert(fc.property(RATE, RATE, ROUND_TRIP, (before, after, roundTripMs) => {
    const sender = new Sender(before, roundTripMs);
    sender.run(3000);
    sender.bytesPerMs = after;
    sender.run(10_000 + 2000 * before / after);
    const { queueMs, share } = sender.run(10_000);
    assertLess(queueMs, 400);
    assertLess(0.9, share);
  }));
});

Deno.test("flight limit: does not starve when something else delays every answer", () => {
  const sender = new Sender(1250, 20);
  sender.run(3000);
  sender.roundTripMs = 600;
  sender.run(15_000);
  assertLess(0.8, sender.run(10_000).share);
});

Deno.test("flight limit: a peer on the local network gets a whole window at once", () => {
  assertEquals(new Sender(1, 0.3).limit.sendLimit, 2 * 1024 * 1024);
  assertEquals(new Sender(1, 20).limit.sendLimit, 256 * 1024);
});

Deno.test("flight limit: the delay of a busy peer does not slow the start of a fast link", () => {
  const sender = new Sender(125_000, 150);
  sender.roundTripMs += 15;
  sender.run(167);
  assertLess(16e6, sender.limit.sendLimit);
});

Deno.test("flight limit: a blocked event loop of a peer is not taken for a slow link", async () => {
  await fc.assert(fc.property(RATE, fc.integer({ min: 400, max: 1000 }), (bytesPerMs, pauseMs) => {
    const sender = new Sender(bytesPerMs, 3);
    sender.run(3000);
    sender.pauseMs = pauseMs;
    // The first pause may delay a single answer, which a link that has slowed would also do.
    sender.run(2 * pauseMs);
    assertLess(0.7, sender.run(5 * pauseMs).share);
  }));
});
