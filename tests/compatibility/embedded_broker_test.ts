// A program that embeds a broker and predates durable storage and clustering: its settings, catalog
// and grants have only the original members.

import { type Catalog, createBrokerMetrics, FileCatalog, startBroker } from "@felix/broker";
import type { BrokerOptions, BrokerSettings, InternalSettings, KafkaSettings } from "@felix/broker";
import { connect } from "@felix/client";
import { nativeTransport } from "@felix/transport";
import { assertEquals } from "@std/assert";
import { testCertificates } from "../support/certificates.ts";
import { LOG, SETTINGS, TOKENS } from "../support/embedded.ts";

const EVENTS = {
  tenant: "t1",
  namespace: "default",
  stream: "events",
  shards: 2,
  routing: "modulo",
  durable: false,
} as const;
const SESSIONS = { tenant: "t1", namespace: "default", cache: "sessions", shards: 1 };

Deno.test("`FileCatalog.apply` returns the added and removed resources synchronously", async () => {
  const catalog = new FileCatalog({ streams: {}, cacheMemoryBytes: 1024 });
  const list = { tenants: ["t1"], streams: [EVENTS], caches: [SESSIONS] };
  const { added } = catalog.apply(list);
  assertEquals(added, ["stream t1/default/events", "cache t1/default/sessions"]);
  assertEquals([...catalog.tenants], ["t1"]);
  const change = catalog.apply({ tenants: [], streams: [], caches: [SESSIONS] });
  assertEquals(change.removed, ["stream t1/default/events"]);
  assertEquals(catalog.streams.list(), []);
  assertEquals((await catalog.apply(list)).added, ["stream t1/default/events"]);
});

Deno.test("an embedded broker still starts with only the original API's options", async () => {
  const { ca, cert, key } = await testCertificates();
  const file = new FileCatalog({ streams: {}, cacheMemoryBytes: 1024 * 1024 });
  file.apply({ tenants: ["t1"], streams: [EVENTS], caches: [SESSIONS] });
  const catalog: Catalog = { tenants: file.tenants, streams: file.streams, caches: file.caches };
  const broker = await startBroker({
    settings: SETTINGS,
    transport: nativeTransport,
    tls: { cert, key },
    catalog,
    tokens: TOKENS,
    log: LOG,
    metrics: createBrokerMetrics({ tenantMetricsMax: 100 }),
  });
  try {
    await using client = await connect({
      addresses: broker.address,
      tenant: "t1",
      token: "any",
      tls: { caCerts: [ca] },
    });
    const events = client.stream("events");
    await using subscription = await events.subscribe();
    await events.publish("hello");
    for await (const event of subscription) {
      assertEquals(event.text(), "hello");
      break;
    }
    const sessions = client.cache("sessions");
    await sessions.put("k", "v");
    assertEquals(await sessions.getText("k"), "v");
  } finally {
    await broker.close();
  }
});

// Objects that programs for 0.2.0 construct: they lack later members, and have renamed ones.
({}) satisfies Pick<NonNullable<BrokerSettings["internal"]>, "cacheReadMode">;
({ copiesOf: () => null }) satisfies Partial<NonNullable<BrokerOptions["cluster"]>>;

// Settings that programs for some releases leave out, and that programs for others read unchecked.
((settings) => settings.cacheReadMode) satisfies (settings: InternalSettings) => string;
((settings) => settings.maxConnections) satisfies (settings: KafkaSettings) => number;
