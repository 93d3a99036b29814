// The check for a machine's removal, against a stand-in for another machine's control plane.

import { assertEquals, assertMatch } from "@std/assert";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { testCertificates } from "../../tests/support/certificates.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import type { Machine } from "./plan.ts";
import { registeredHosts, whyRemoved } from "./removal.ts";

/** Runs machine 2's removal check against a peer that responds after `delayMs`; `null`: never. */
async function check(
  removed: number[],
  delayMs: number | null,
  isListed = true,
): Promise<string | null> {
  await using folder = await temporaryFolder();
  const { ca, cert, key } = await testCertificates();
  Deno.writeTextFileSync(`${folder.path}/ca.pem`, ca);
  let timer;
  const server = createServer({ cert, key }, (_, response) => {
    const body = JSON.stringify({ cluster_id: "c", removed });
    if (delayMs !== null) timer = setTimeout(() => response.end(body), delayMs);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const ports = { api: (server.address() as AddressInfo).port };
  const cluster = { id: 2, machines: isListed ? [{ id: 1, host: "127.0.0.1" }] : [], ports };
  try {
    const machine = { cluster, directory: folder.path } as unknown as Machine;
    const node = { node_id: "node-1", spec: { client_addr: "127.0.0.1:5000" } };
    const ask = <Answer>() => Promise.resolve({ items: isListed ? [] : [{ node }] } as Answer);
    const registered = await registeredHosts(machine, ask) ?? [];
    return await whyRemoved(machine, new AbortController().signal, registered);
  } finally {
    clearTimeout(timer);
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
}

Deno.test("a machine learns that it was removed, even if the peer it asks is slow", async () => {
  assertMatch(await check([2], 1500) ?? "", /node-2 was removed/);
});

Deno.test("another machine's removal from the cluster does not stop this one's start", async () => {
  assertEquals(await check([3], 0), null);
});

Deno.test("a machine starts even if its check for removal gets no answer from a peer", async () => {
  assertEquals(await check([2], null), null);
});

Deno.test("a machine learns of its removal from one that was added after its start", async () => {
  assertMatch(await check([2], 0, false) ?? "", /node-2 was removed/);
});
