// A leader that does not hear the control plane, by what its followers say.

import { assertEquals } from "@std/assert";
import { LeadAuthority } from "./lead_authority.ts";

/** A replica that leads; `obeyed` is what a round of its followers comes to. */
function leading() {
  const suspended: boolean[] = [];
  let round = Promise.resolve();
  return {
    suspended,
    replica: {
      leads: 1,
      confirm: () => round,
      suspend: (isSuspended: boolean) => void suspended.push(isSuspended),
    },
    cutOff: () => round = new Promise(() => {}),
  };
}

const USABLE_MS = 11_250;

Deno.test("lead authority: followers vouch for a leader without a lease", async () => {
  const { replica, suspended, cutOff } = leading();
  const authority = new LeadAuthority(false);
  const look = async (nowMs: number, isValid = false) => {
    authority.look([replica], { isValid, usableMs: USABLE_MS }, nowMs);
    await new Promise((resolve) => setTimeout(resolve));
  };
  for (let nowMs = 0; nowMs < 60_000; nowMs += 1000) await look(nowMs, nowMs === 0);
  assertEquals(suspended.includes(true), false);
  cutOff();
  await look(60_000);
  await look(61_000);
  assertEquals(suspended.at(-1), false);
  await look(63_000);
  assertEquals(suspended.at(-1), true, "silent for more than a quarter of the lease");
  await look(64_000, true);
  assertEquals(suspended.at(-1), false, "the control plane is heard again");
});

Deno.test("lead authority: strict, only the lease counts", () => {
  const { replica, suspended } = leading();
  const authority = new LeadAuthority(true);
  authority.look([replica], { isValid: true, usableMs: USABLE_MS }, 0);
  authority.look([replica], { isValid: false, usableMs: USABLE_MS }, 1);
  assertEquals(suspended, [true]);
});

Deno.test("lead authority: a lease ends the doubt also of who follows by then", () => {
  for (const isValid of [true, false]) {
    const { replica, suspended, cutOff } = leading();
    const authority = new LeadAuthority(false);
    const look = (nowMs: number, leads: number | null, isValid = false) =>
      authority.look([Object.assign(replica, { leads })], { isValid, usableMs: USABLE_MS }, nowMs);
    cutOff();
    look(0, 1);
    look(5000, 1);
    assertEquals(suspended.at(-1), true);
    look(6000, null, true);
    look(60_000, 3, isValid);
    assertEquals(suspended.at(-1), false);
  }
});
