// A call succeeds if its stream or cache is created shortly afterwards, within the limits of the
// `reconnect` policy. This also holds for a client of a single broker.

import { assertEquals, assertRejects } from "@std/assert";
import type { FelixClient } from "./client_types.ts";
import { NotFoundError } from "./errors/classes.ts";
import { connectTo } from "./testing/fixture.ts";
import { MemoryBroker } from "../tests/scripted/memory_broker.ts";
import { ScriptedBroker } from "../tests/scripted/scripted_broker.ts";
import { test } from "../tests/scripted/virtual_time.ts";

const CALLS: Record<string, (client: FelixClient, name: string) => Promise<unknown>> = {
  publish: (client, name) => client.stream(name).publish("x"),
  keyed: (client, name) => client.stream(name).publish("x", { key: "k" }),
  subscribe: (client, name) => client.stream(name).subscribe(),
  routing: (client, name) => client.stream(name).routing(),
  poll: (client, name) => client.group(name, "g").poll({ waitMs: 0 }),
  seek: (client, name) => client.group(name, "g", { shards: 0 }).seek("earliest", { ifNew: true }),
  get: (client, name) => client.cache(name).get("k"),
  put: (client, name) => client.cache(name).put("k", "v"),
  shards: (client, name) => client.cache(name).shards(),
};

test("a stream or cache that is created a moment later is found", async () => {
  const memory = new MemoryBroker();
  await using broker = await ScriptedBroker.start({}, { memory });
  await using client = await connectTo(broker, {
    hooks: {
      onRetry({ resource }) {
        const name = resource!.split("/")[1]!;
        memory.streams.set(name, [{ records: [], oldest: 0, subscribers: new Set() }]);
        memory.caches.set(name, new Map());
      },
    },
  });
  const failed: string[] = [];
  for (const [name, call] of Object.entries(CALLS)) {
    await call(client, name).catch((error) => failed.push(`${name}: ${error}`));
  }
  assertEquals(failed, []);
  await using hasty = await connectTo(broker, { reconnect: { attempts: 1 } });
  for (const [name, call] of Object.entries(CALLS)) {
    await assertRejects(() => call(hasty, `no-${name}`), NotFoundError);
  }
});

test("a missing resource gives not_found if a retry would exceed the timeout", async () => {
  await using broker = await ScriptedBroker.start({}, { memory: new MemoryBroker() });
  const reconnect = { backoffMs: 1e12, maxBackoffMs: 1e12 };
  await using client = await connectTo(broker, { reconnect, requestTimeoutMs: 5000 });
  for (const [name, call] of Object.entries(CALLS)) {
    await assertRejects(() => call(client, name), NotFoundError);
  }
});
