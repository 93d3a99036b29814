// A broker with another id adopts a data directory, as docs/operations.md describes.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { done, fails, felixIn } from "../../support/felix_command.ts";
import { poll } from "../../support/poll.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

Deno.test("a broker with a new id adopts a data directory and all its shards", async () => {
  await using cluster = await ReplicatedCluster.start({
    ids: ["old", "other", "new"],
    settings: { controlPlane: { FELIX_SHARD_RESTORE_AFTER_MS: "600000" } },
  });
  const [old, , heir] = cluster.brokers;
  const weigh = (id: string, weight: number) =>
    cluster.ask("PATCH", `/v1/nodes/${id}`, { capacity: { max_shards: null, weight } });
  await cluster.ask("POST", "/v1/placement/pause");
  await weigh("new", 0);
  // With two replicas, a majority needs both.
  await cluster.createStream("copied", 1, 2);
  await weigh("other", 0);
  await cluster.createStream("single", 1, 1);
  await cluster.createCache("kept", 1);
  {
    await using client = await cluster.connect();
    for (const name of ["single", "copied"]) await client.stream(name).publish("before");
    await client.cache("kept").put("key", "value");
  }
  const felix = felixIn(cluster.directory);
  const adopt = "node adopt new old --yes";
  assertStringIncludes(
    await fails(felix, 4, adopt),
    "was not started with the data directory of old",
  );

  await old!.kill();
  await heir!.kill();
  await poll(async () => (await cluster.members()).length === 1, {
    what: "two brokers marked down",
  });
  await done(felix, "node deregister old --yes");
  await heir!.wipe();
  await Deno.rename(old!.directory, heir!.directory);
  heir!.start();
  await poll(async () => (await cluster.members()).includes("new"), { what: "the new broker" });
  assertStringIncludes(await done(felix, adopt), "3 of 3 shards");
  await done(felix, "node delete old");

  await using client = await cluster.connect();
  for (const name of ["single", "copied"]) {
    await client.stream(name).publish("after", { timeoutMs: 30_000 });
    const texts: string[] = [];
    await using subscription = await client.stream(name).subscribe({ start: "earliest" });
    for await (const event of subscription) {
      texts.push(event.text());
      if (event.text() === "after") break;
    }
    assertEquals(texts, ["before", "after"], name);
  }
  assertEquals(new TextDecoder().decode((await client.cache("kept").get("key"))!), "value");
});
