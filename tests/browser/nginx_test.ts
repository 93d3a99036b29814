// A cluster behind nginx, configured as docs/browser.md says. Its brokers advertise their own
// addresses, and the client must not dial them.

import { connect } from "@felix/client";
import { type Transport, webSocketTransport } from "@felix/transport";
import { assertEquals } from "@std/assert";
import { testWith } from "../deploy/program.ts";
import { startDevCluster } from "../support/clusters/dev_cluster.ts";
import { poll } from "../support/poll.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { startNginx } from "./nginx.ts";

testWith("nginx", "a client reaches every broker of a cluster through nginx", async () => {
  await using folder = await temporaryFolder();
  await using dev = await startDevCluster(`${folder.path}/state`, "--memory");
  const brokers = dev.broker.split(",");
  const nginx = await startNginx(`${folder.path}/nginx`, brokers, dev.caFile);
  await using _nginx = nginx.process;
  const dialled = new Set<string>();
  const transport: Transport = {
    ...webSocketTransport,
    connect(options) {
      dialled.add(`wss://${options.hostname}:${options.port}${options.webSocket?.path}`);
      return webSocketTransport.connect(options);
    },
  };
  const urls = brokers.map((address) => `wss://localhost:${nginx.port}/${address.split(":")[1]}`);
  const token = (await Deno.readTextFile(dev.tokenFile)).trim();
  await using client = await connect({
    addresses: urls[0]!,
    webSocketUrl: ({ port }) => `wss://localhost:${nginx.port}/${port}`,
    tenant: dev.tenant,
    token,
    tls: { caFile: nginx.caFile },
    transport,
  });
  const wide = client.stream("wide");
  await using subscription = await wide.subscribe();
  const keys = Array.from({ length: 40 }, (_, index) => `key-${index}`);
  await Promise.all(keys.map((key) => wide.publish(key, { key })));
  const received = new Set<string>();
  for await (const event of subscription) {
    received.add(event.text());
    if (received.size === keys.length) break;
  }
  await poll(() => dialled.size >= urls.length, { what: "a connection to each broker" });
  assertEquals([...dialled].sort(), urls.sort());
  await client.close();

  // The `ws://` URLs in the development file also work directly, without the proxy or a CA.
  assertEquals(dev.webSocket, brokers.map((address) => `ws://${address}`).join(","));
  await (await connect({ addresses: dev.webSocket, tenant: dev.tenant, token })).close();
  assertEquals(await dev.launcher.stop(), 0);
});
