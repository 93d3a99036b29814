// Flow control of a connection within one process.

import { assertEquals } from "@std/assert";
import { setImmediate } from "node:timers/promises";
import { localPair } from "./local_pair.ts";

// With less, a paused reader of server-sent events from a stream in memory loses events sooner.
Deno.test("a stream that is not read takes 1 MiB, and no more", async () => {
  const [client, server] = localPair("127.0.0.1");
  const stream = await server.openUnidirectional();
  const chunk = new Uint8Array(16 * 1024);
  let takenBytes = 0;
  const writes = Array.from({ length: 128 }, async () => {
    await stream.write(chunk);
    takenBytes += chunk.length;
  });
  await setImmediate();
  assertEquals(takenBytes, 1024 * 1024);
  client.close(0, "");
  await Promise.allSettled(writes);
});
