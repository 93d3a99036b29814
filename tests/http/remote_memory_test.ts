// Responses from another broker's shard in the send memory (spec/http.md §8).

import { connect } from "@felix/client";
import { assertMatch } from "@std/assert";
import { freeBasePort, Machines } from "../support/clusters/machines.ts";
import { poll } from "../support/poll.ts";
import { RawHttp } from "./api.ts";

const BYTES = 8_000_000;
const SERVERS = [1, 2, 3];

Deno.test("an unread response counts on the broker that sends it, whichever leads", async () => {
  await using machines = await Machines.create();
  const port = await freeBasePort();
  await machines.launch(SERVERS, { flags: `--base-port ${port}` });
  await machines.felix("cache create site");
  await machines.felix("credential create app --allow cache.read,cache.write:site");
  const credentials = JSON.parse(
    await Deno.readTextFile(`${machines.folder}/app.credentials.json`),
  );
  await using client = await connect({ credentials, transport: "tcp", requestTimeoutMs: 60_000 });
  await client.cache("site").put("large", new Uint8Array(BYTES));
  const head = "GET /v1/caches/site/entries/large HTTP/1.1\r\nHost: felix\r\n" +
    `Authorization: Basic ${btoa(`app:${credentials.secret}`)}\r\n\r\n`;

  for (const address of credentials.brokers as string[]) {
    const [hostname, clientPort] = address.split(":") as [string, string];
    const holds = (bytes: number) => async () => {
      const page = await (await fetch(`http://${hostname}:${port + 4}/metrics`)).text();
      return page.includes(`\nfelix_send_memory_bytes ${bytes}\n`);
    };
    const socket = await Deno.connect({ hostname, port: Number(clientPort) });
    using unread = new RawHttp(
      await Deno.startTls(socket, { hostname, caCerts: [credentials.ca] }),
    );
    await unread.send(head);
    assertMatch(await unread.until(/\r\n\r\n/), /^HTTP\/1.1 200/);
    await poll(holds(BYTES));
    unread[Symbol.dispose]();
    await poll(holds(0));
  }
});
