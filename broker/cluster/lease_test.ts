// Tests when a broker's lease from the control plane is valid.

import { assert, assertEquals } from "@std/assert";
import { heartbeatDelayMs, heartbeatTimeoutMs } from "./heartbeat_schedule.ts";
import { type Instant, Lease } from "./lease.ts";

const at = (monotonicMs: number, wallMs = monotonicMs): Instant => ({ monotonicMs, wallMs });
const LIVE = { lifecycle: "live", expiryTimeoutMs: 15_000 };

Deno.test("lease: it starts when the heartbeat was sent, not when it was answered", () => {
  const lease = new Lease();
  assert(!lease.isValid(at(0)));
  assertEquals(lease.answer(at(1000), at(4000), LIVE), "member");
  assert(lease.isValid(at(12_249)));
  assert(!lease.isValid(at(12_250)));
});

Deno.test("lease: a response that arrives too late grants nothing", () => {
  const lease = new Lease();
  lease.answer(at(0), at(11_250), LIVE);
  assert(!lease.isValid(at(11_250)));
});

Deno.test("lease: an answer to an older heartbeat does not shorten it", () => {
  const lease = new Lease();
  lease.answer(at(5000), at(5100), LIVE);
  lease.answer(at(1000), at(5200), { lifecycle: "live", expiryTimeoutMs: 100 });
  assert(lease.isValid(at(16_249)));
});

Deno.test("lease: it expires while the host sleeps, and even if the clock is set back", () => {
  const lease = new Lease();
  lease.answer(at(0), at(0), LIVE);
  assert(!lease.isValid(at(10, 60_000)));
  assert(!lease.isValid(at(11_250, -3_600_000)));
  assert(lease.isValid(at(11_249, -3_600_000)));
});

Deno.test("lease: a broker's lease ends at once if the control plane reports it not live", () => {
  for (const [lifecycle, next] of [["down", "register"], ["left", "stay_out"], ["?", "register"]]) {
    const lease = new Lease();
    lease.answer(at(0), at(1), LIVE);
    assertEquals(lease.answer(at(2), at(9), { ...LIVE, lifecycle: lifecycle! }), next);
    assert(!lease.isValid(at(9)));
    lease.answer(at(8), at(10), LIVE);
    assert(!lease.isValid(at(10)));
    lease.answer(at(10), at(11), { ...LIVE, lifecycle: "draining" });
    assert(lease.isValid(at(11)));
  }
});

Deno.test("heartbeats: they are jittered, and failures are retried within the lease", () => {
  const times = { heartbeatIntervalMs: 5000, expiryTimeoutMs: 15_000 };
  assertEquals([0, 1].map((chance) => heartbeatDelayMs(times, 0, chance)), [5000, 6000]);
  assertEquals([1, 9].map((failures) => heartbeatDelayMs(times, failures, 0)), [2250, 2250]);
  const slow = { heartbeatIntervalMs: 1000, expiryTimeoutMs: 1_000_000 };
  assertEquals([1, 2, 9].map((failures) => heartbeatDelayMs(slow, failures, 0)), [
    1000,
    2000,
    30_000,
  ]);
  assertEquals(heartbeatTimeoutMs(15_000), 2812.5);
});
