// The metrics page of a long-running command, over a real socket.

import { assertEquals, assertRejects } from "@std/assert";
import { InvalidArgumentError } from "@felix/client";
import { serveMetrics } from "./metrics_server.ts";

Deno.test("only /metrics is served, and a port that is taken is a usage error", async () => {
  const host = "127.0.0.1";
  await using server = await serveMetrics({ host, port: 0 }, () => "up 1\n");
  assertEquals(await (await fetch(server.url)).text(), "up 1\n");
  const other = await fetch(new URL("/", server.url));
  assertEquals([other.status, await other.text()], [404, "the metrics are at /metrics\n"]);
  const port = Number(new URL(server.url).port);
  await assertRejects(() => serveMetrics({ host, port }, () => ""), InvalidArgumentError, "choose");
});
