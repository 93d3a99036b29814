// This repository's client on durable caches: counters, and watches and mirrors that survive a
// broker restart or kill (spec/client.md §9, §10).

import { assertEquals } from "@std/assert";
import type { WatchItem } from "@felix/client";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { freeUdpPort } from "../support/free_ports.ts";
import { DevBroker } from "../support/servers.ts";

const text = (value: Uint8Array | null | undefined): string | null =>
  value === null || value === undefined ? null : new TextDecoder().decode(value);

function shown(item: WatchItem | null): string {
  if (item?.type !== "change") return item?.type ?? "end";
  return `${item.key}${item.value === null ? " gone" : `=${text(item.value)}`}`;
}

Deno.test("a quiet watch keeps its position current, and a resnapshot has an end", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using felix = await connectTo(broker);
  const cache = felix.cache("sessions");
  await cache.put("flag:old", "on");
  await cache.put("flag:new", "on");
  await cache.delete("flag:old");
  await using quiet = await cache.watch({ prefix: "flag:" });
  const value = new Uint8Array(8000);
  await Promise.all(Array.from({ length: 300 }, () => cache.put("hot", value)));
  await poll(() => quiet.resumeOffset! > 256n, { what: "the watch's progress" });
  await poll(async () => {
    await using watch = await cache.watch({ prefix: "flag:", from: 2n });
    if ((await watch.next())?.type !== "resnapshot") return false;
    const rest = [await watch.next(), await watch.next()];
    assertEquals(rest.map(shown), ["flag:new=on", "stateComplete"]);
    return true;
  }, { what: "a compaction" });
});

Deno.test("watches, mirrors and counters survive broker restarts", async () => {
  await using broker = await DevBroker.start({ durable: true, port: await freeUdpPort() });
  await using felix = await connectTo(broker);
  const cache = felix.cache("wide");
  const counters = felix.counters("wide");
  await cache.put("old", "0");
  await using watch = await cache.watch({ prefix: "", retained: true });
  const next = async (count: number): Promise<string[]> => {
    const seen: string[] = [];
    while (seen.length < count) seen.push(shown(await watch.next()));
    return seen;
  };
  assertEquals((await next(2)).sort(), ["old=0", "stateComplete"]);
  await using mirror = await cache.mirror({ prefix: "k" });
  await mirror.ready;
  assertEquals(mirror.size, 0);
  assertEquals(await counters.add("n", 2n ** 60n), 2n ** 60n);
  for (let round = 0; round < 3; round++) {
    for (let key = 0; key < 5; key++) await cache.put(`k${key}`, `${round}`);
    await poll(() => mirror.has("k4"), { what: "the key in the mirror" });
    await cache.delete("k4");
    const seen = await next(6);
    const wanted = [0, 1, 2, 3, 4].map((key) => `k${key}=${round}`);
    assertEquals(seen.sort(), [...wanted, "k4 gone"].sort());
    await poll(() => text(mirror.get("k0")) === `${round}` && !mirror.has("k4"), {
      what: "the mirror",
    });
    assertEquals(await counters.add("n", 1), 2n ** 60n + BigInt(round + 1));
    if (round === 2) break;
    if (round === 1) await broker.kill();
    await broker.restart();
    // Use a read to reconnect: it is retried when its connection dies, whereas a write would have
    // an unknown outcome.
    assertEquals(await cache.getText("k0"), `${round}`);
  }
  assertEquals(await counters.get("n"), 2n ** 60n + 3n);
  assertEquals(await counters.get("never"), null);
  assertEquals([...mirror.entries()].map(([key]) => key).sort(), ["k0", "k1", "k2", "k3"]);
});
