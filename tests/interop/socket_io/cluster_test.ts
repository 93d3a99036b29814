// Three Socket.IO servers on three brokers, through a killed leader and a recreated stream.

import type { FelixError } from "@felix/client";
import { assert, assertEquals } from "@std/assert";
import { ReplicatedCluster } from "../../cluster/replication/replicated_cluster.ts";
import { poll } from "../../support/poll.ts";
import { type Browser, onFelix, sessionsStored, World } from "./world.ts";

// In Deno, a heartbeat timer of Socket.IO that has fired and was refreshed outlives `clearTimeout`.
Deno.test.sanitizer({ ops: false, resources: false });

const BROADCASTS = 10_000;
const settings = { brokers: { FELIX_DURABLE_RETENTION_SECONDS: "3600" } };
const OPTIONS = { connectionStateRecovery: {} };

Deno.test("10,000 broadcasts arrive once and in order through a leader kill", async () => {
  await using cluster = await ReplicatedCluster.start({ settings });
  await cluster.createStream("events");
  await cluster.createCache("sessions");
  await using client = await cluster.connect();
  const errors: Error[] = [];
  await using world = await World.start(onFelix(() => cluster.connect(), errors), OPTIONS);
  const roaming = await world.browser(1);
  const browsers = [await world.browser(0), await world.browser(1), await world.browser(2)];
  const leader = await cluster.leaderOf("events");
  let sent = 0;
  /** Broadcasts from all servers until `count` are sent, ahead of what has been received. */
  const sendUpTo = (count: number) =>
    poll(() => {
      for (let burst = 0; burst < 50 && sent < count; burst++, sent++) {
        world.servers[sent % 3].emit("n", sent);
      }
      return sent >= count;
    }, { everyMs: 5, deadlineMs: 120_000 });
  const received = (browser: Browser, count: number) =>
    poll(() => browser.events.length >= count, { deadlineMs: 120_000, what: `${count} events` });

  await sendUpTo(2000);
  await received(roaming, 1);
  await Promise.all([sendUpTo(3000), roaming.drop()]);
  await sessionsStored(client);
  await Promise.all([sendUpTo(6000), received(browsers[0]!, 3500).then(() => leader.kill())]);
  await received(browsers[2]!, 6000);
  await sessionsStored(client);
  await sendUpTo(6500);
  const [isRecovered] = await Promise.all([
    roaming.connect(world.servers[2]),
    sendUpTo(BROADCASTS),
  ]);
  assert(isRecovered);

  for (const browser of [...browsers, roaming]) {
    await received(browser, BROADCASTS);
    assertEquals(browser.events, browsers[0]!.events);
  }
  const next = [0, 1, 2];
  for (const [, number] of roaming.events) {
    assertEquals(number, next[number % 3]);
    next[number % 3]! += 3;
  }
  assertEquals([roaming.events.length, errors], [BROADCASTS, []]);
});

Deno.test("servers continue on a recreated stream, where old offsets recover nothing", async () => {
  await using cluster = await ReplicatedCluster.start({ ids: ["b0"], settings });
  await cluster.createStream("events");
  await cluster.createCache("sessions");
  await using client = await cluster.connect();
  const errors: Error[] = [];
  await using world = await World.start(onFelix(() => cluster.connect(), errors), OPTIONS);
  const [io] = world.servers;
  const [staying, away] = [await world.browser(1), await world.browser(1)];
  io.emit("old");
  await away.receives("old");
  await away.drop();
  await sessionsStored(client);

  const { tenant, namespace } = cluster.access;
  await cluster.ask("DELETE", `/v1/tenants/${tenant}/namespaces/${namespace}/streams/events`);
  await poll(() => client.stream("events").read({ timeoutMs: 500 }).then(() => false, () => true));
  await cluster.createStream("events", 4);
  await poll(() => (io.emit("new"), staying.events.length > 100), { deadlineMs: 60_000 });
  assertEquals(await away.connect(world.servers[1]), false);
  assert(errors.some((error) => (error as FelixError).code === "not_found"), errors.join());
});
