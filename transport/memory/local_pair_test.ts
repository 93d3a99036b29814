// Flow control of a connection within one process.

import { assertLess } from "@std/assert";
import { setImmediate } from "node:timers/promises";
import { localPair } from "./local_pair.ts";

Deno.test("a stream that is not read takes less than 256 KiB", async () => {
  const [client, server] = localPair("127.0.0.1");
  const stream = await server.openUnidirectional();
  const chunk = new Uint8Array(16 * 1024);
  let takenBytes = 0;
  const writes = Array.from({ length: 64 }, async () => {
    await stream.write(chunk);
    takenBytes += chunk.length;
  });
  await setImmediate();
  assertLess(takenBytes, 256 * 1024);
  client.close(0, "");
  await Promise.allSettled(writes);
});
