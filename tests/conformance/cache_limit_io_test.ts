// A cache's `maxBytes`, set by `create` and changed with the `felix` command (spec/client.md §19).

import type { CacheHandle } from "@felix/client";
import { assertEquals } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { done, felixIn } from "../support/felix_command.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

Deno.test("a limit is set at creation, and changed only by an update", async () => {
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  await using folder = await temporaryFolder();
  await Deno.symlink(broker.state, `${folder.path}/.felix`);
  const felix = felixIn(folder.path);
  const warnings: string[] = [];
  const { controlplanes } = JSON.parse(await Deno.readTextFile(`${broker.state}/dev.json`));
  const token = await broker.mintAdminToken([`cache.manage:tenant:${broker.tenant}`]);
  await using client = await connectTo(broker, {
    controlPlane: { url: controlplanes, token },
    logger: { debug() {}, info() {}, error() {}, warn: (message) => void warnings.push(message) },
  });
  const cache = client.cache("pages", { create: { maxBytes: 50_000 } }) as CacheHandle;
  const fill = () =>
    Promise.all(Array.from({ length: 100 }, (_, at) => cache.put(`${at}`, new Uint8Array(1000))));
  const shown = async () => JSON.parse(await done(felix, "cache show pages --json"));
  await fill();
  await poll(async () => (await shown()).bytes <= 50_000, { what: "the evictions" });
  assertEquals([(await shown()).max_bytes, warnings], [50_000, []]);

  await done(felix, "cache update pages --max-bytes 10000");
  await poll(async () => (await shown()).bytes <= 10_000, { what: "evictions without a write" });
  await client.cache("pages", { create: { maxBytes: 70_000 } }).get("0");
  assertEquals([(await shown()).max_bytes, warnings], [10_000, []]);

  await done(felix, "cache update pages --max-bytes 0");
  await fill();
  const { entries, maxBytes } = await cache.stats();
  assertEquals([entries, maxBytes], [100, null]);

  const hot = ["0", "1", "2", "50", "98"];
  for (let round = 0; round < 7; round++) await cache.getMany(hot);
  await done(felix, "cache update pages --max-bytes 10000");
  await poll(async () => (await shown()).bytes <= 10_000, { what: "the evictions of a new limit" });
  for (const key of hot) assertEquals((await cache.get(key))?.length, 1000, `${key} was in use`);
});
