// The relay of `felix console` leaves a silent control plane member, and waits for a slow one.

import { assertEquals } from "@std/assert";
import { serveLocalConsole } from "./local_console.ts";

const LOOPBACK = { hostname: "127.0.0.1", port: 0, onListen() {} };

/** The body with which the relay answers a read, if its members listen on these ports. */
async function readThrough(...ports: number[]): Promise<string> {
  await using relay = serveLocalConsole({
    controlPlanes: ports.map((port) => `http://127.0.0.1:${port}`),
    namespace: "default",
    token: () => Promise.resolve(""),
    onLink() {},
  });
  const response = await fetch(new URL("/v1/nodes", relay.address));
  return await response.text();
}

/** A member that answers the paths that `isHeld` accepts only after `holdMs`, or when it stops. */
function member(
  name: string,
  holdMs: number,
  isHeld: (path: string) => boolean,
): AsyncDisposable & { readonly port: number } {
  const released = Promise.withResolvers<void>();
  const timer = setTimeout(released.resolve, holdMs);
  const server = Deno.serve(LOOPBACK, async (request) => {
    if (isHeld(new URL(request.url).pathname)) await released.promise;
    return new Response(name);
  });
  return {
    port: server.addr.port,
    async [Symbol.asyncDispose]() {
      clearTimeout(timer);
      released.resolve();
      await server.shutdown();
    },
  };
}

Deno.test("the relay tries another member if its member is frozen", async () => {
  await using frozen = member("frozen", 20_000, () => true);
  await using healthy = member("healthy", 0, () => false);
  assertEquals(await readThrough(frozen.port, healthy.port), "healthy");
});

Deno.test("the relay waits for a slow answer of a member that responds", async () => {
  await using slow = member("slow", 5000, (path) => path === "/v1/nodes");
  await using healthy = member("healthy", 0, () => false);
  assertEquals(await readThrough(slow.port, healthy.port), "slow");
});
