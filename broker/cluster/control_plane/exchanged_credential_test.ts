// When a broker exchanges its secret for a token, and which token it uses in the meantime.

import { assertEquals, assertRejects } from "@std/assert";
import type { Logger } from "@felix/service";
import { ControlPlaneError } from "./control_plane_client.ts";
import { ExchangedCredential } from "./exchanged_credential.ts";

Deno.test("a token is renewed before it expires, and again after a month-long outage", async () => {
  const world = { nowMs: 0, isUp: true, issued: 0 };
  const credential = new ExchangedCredential({
    read: () => ({ tenant: "t1", name: "b1", secret: "s" }),
    controlPlane: {
      ask: <Answer>() =>
        world.isUp
          ? Promise.resolve({ felix_token: `token-${++world.issued}`, expires_in: 900 } as Answer)
          : Promise.reject(new ControlPlaneError("nobody answers", null)),
    },
    counters: { refreshes: { ok: 0, rejected: 0, unavailable: 0 } },
    log: {} as Logger,
    nowMs: () => world.nowMs,
  });
  const { signal } = new AbortController();
  const tokenAt = async (seconds: number) => {
    world.nowMs = seconds * 1000;
    await credential.token(signal);
    await new Promise((resolve) => setTimeout(resolve));
    return await credential.token(signal);
  };
  assertEquals(await Promise.all([tokenAt(0), tokenAt(0)]), ["token-1", "token-1"]);
  assertEquals([await tokenAt(599), await tokenAt(600)], ["token-1", "token-2"]);
  credential.refused();
  assertEquals(await tokenAt(602), "token-3");
  world.isUp = false;
  assertEquals(await tokenAt(1400), "token-3");
  await assertRejects(() => tokenAt(1600), ControlPlaneError, "nobody answers");
  world.isUp = true;
  assertEquals(await tokenAt(40 * 86_400), "token-4");
});
