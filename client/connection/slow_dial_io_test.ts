// The client waits for a slow WebSocket handshake instead of dialling again, because repeated dials
// from many clients would overload a proxy.

import { assertEquals, assertRejects } from "@std/assert";
import { type Transport, webSocketTransport } from "@felix/transport";
import { connect } from "../connect.ts";

Deno.test("no second dial starts while a WebSocket handshake is pending", async () => {
  let [pending, maxPending] = [0, 0];
  const transport: Transport = {
    ...webSocketTransport,
    connect: ({ signal }) =>
      new Promise((_, reject) => {
        maxPending = Math.max(maxPending, ++pending);
        signal!.addEventListener("abort", () => {
          pending--;
          reject(signal!.reason);
        });
      }),
  };
  const options = { addresses: "ws://localhost:1", tenant: "t1", token: "token", transport };
  await assertRejects(() => connect({ ...options, dialTimeoutMs: 1200 }));
  assertEquals(maxPending, 1);
});
