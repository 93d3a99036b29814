// The `signal` of a subscription, watch or mirror ends its loop, and frees what it holds in the
// broker (spec/client.md §7, §9).

import { ClosedError } from "@felix/client/errors";
import { assertEquals, assertThrows } from "@std/assert";
import { getEventListeners } from "node:events";
import { connectTo } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";

testsOnOneBroker("a signal", { durable: true }, {
  "ends the loops over subscriptions, watches and mirrors": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const page = new AbortController();
    const { signal } = page;
    const sessions = client.cache("sessions");
    const mirror = await sessions.mirror({ prefix: "", signal });
    await mirror.ready;
    const feeds: AsyncIterable<unknown>[] = [
      await client.stream("events").subscribe({ signal }),
      await sessions.watch({ key: "a", signal }),
      mirror.changes(),
    ];
    let ended = 0;
    const loops = feeds.map((feed) => Array.fromAsync(feed).finally(() => ended++));
    page.abort();
    await poll(() => ended === feeds.length, { what: "the end of the loops" });
    assertEquals(await Promise.all(loops), [[], [], []]);
    assertEquals(client.metrics().subscribe.active, 0);
    assertThrows(() => mirror.get("a"), ClosedError, "signal");
  },

  "keeps no listener of what was closed": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const { signal } = new AbortController();
    const feeds = [
      await client.stream("events").subscribe({ signal }),
      await client.cache("sessions").watch({ key: "a", signal }),
      await client.cache("sessions").mirror({ prefix: "", signal }),
    ];
    for (const feed of feeds) await feed.close();
    assertEquals(getEventListeners(signal, "abort"), []);
  },
});
