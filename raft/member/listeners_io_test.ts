// Which of its two addresses a member listens on.

import { assertEquals, assertRejects } from "@std/assert";
import type { PeerListenerOptions } from "../peers/peer_listener.ts";
import { openListeners } from "./listeners.ts";

const hostname = "127.0.0.1";
const listen = (port = 0) => Deno.listen({ hostname, port });

function freePorts(): [number, number] {
  using first = listen(), second = listen();
  return [first.addr.port, second.addr.port];
}

/** The ports that were opened, followed by the logged events. */
async function opened(port: number, fallback: number, peer = "peer:1"): Promise<unknown[]> {
  const events: string[] = [];
  const listeners = await openListeners({ tls: null } as PeerListenerOptions, {
    hostname,
    port,
    fallback: { hostname, port: fallback },
    members: [{ id: 2, address: peer }],
  }, (event) => events.push(event));
  const ports = listeners.map(({ port }) => port);
  for (const listener of listeners) await listener.close();
  return [...ports, ...events];
}

Deno.test("a member starts if its listed port or the fallback port is free", async () => {
  const [listed, fallback] = freePorts();
  assertEquals(await opened(listed, fallback), [listed, fallback]);
  using taken = listen();
  const { port } = taken.addr;
  assertEquals(await opened(listed, port), [listed]);
  assertEquals(await opened(port, fallback), [fallback, "listed_port_unavailable"]);
  await assertRejects(() => opened(port, port), Error, "EADDRINUSE");
});

Deno.test("a member leaves the fallback port to a peer on its machine", async () => {
  const [listed, fallback] = freePorts();
  assertEquals(await opened(listed, fallback, `${hostname}:${fallback}`), [listed]);
});
