// Clients share what a broker reports about leaders, but not what may depend on a token.

import { assertEquals, assertRejects } from "@std/assert";
import { Sharing } from "./sharing.ts";

Deno.test("sharing: one query serves all clients, unless it fails or is empty", async () => {
  const sharing = new Sharing({ streamsPerConnection: 1, maxFrameBytes: 1024 });
  const owners = [{ shard: 0, nodeId: "n", addr: null, generation: 1n }];
  let queries = 0;
  const allowed = () => (queries++, Promise.resolve(owners));
  await Promise.all([sharing.owners("a", allowed), sharing.owners("a", allowed)]);
  assertEquals(queries, 1);

  const hidden = sharing.owners("b", () => Promise.resolve([]));
  assertEquals(await Promise.all([hidden, sharing.owners("b", allowed)]), [[], owners]);
  const refused = assertRejects(() => sharing.owners("c", () => Promise.reject(new Error("no"))));
  assertEquals(await sharing.owners("c", allowed), owners);
  await refused;
  await sharing.close();
});
