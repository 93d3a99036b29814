// Defaults for embedding programs: settings are those of an unconfigured process, and group
// permissions are derived from stream permissions.

import { assertEquals } from "@std/assert";
import { grantsFrom } from "./auth/permissions.ts";
import { load } from "./config/testing/config_fixture.ts";
import { nativeTransport } from "@felix/transport";
import { testCertificates } from "../tests/support/certificates.ts";
import { LOG, TOKENS } from "../tests/support/embedded.ts";
import { ListedCatalog } from "./catalog/catalog.ts";
import { createBrokerMetrics } from "./metrics/counters.ts";
import { defaultSettings } from "./config/load.ts";
import { allGrants, startBroker } from "./embedded.ts";

Deno.test("an embedded broker has the same default settings as a broker process", () => {
  const settings = load().settings;
  assertEquals(defaultSettings(), { ...settings, jwksFile: null, catalogFile: null });
});

Deno.test("without an embedder's `allowsGroup`, stream permissions decide group access", () => {
  const grants = allGrants({
    tenant: "t1",
    subject: "somebody",
    expiresAtSeconds: 1,
    allows: (action, object) => action === "stream.subscribe" && object === "stream:t1/ns/jobs",
  });
  assertEquals(grants.allowsGroup("group.consume", "t1/ns/jobs", "g"), true);
  assertEquals(grants.allowsGroup("group.manage", "t1/ns/jobs", "g"), false);
  assertEquals(grants.allowsGroup("group.consume", "t1/ns/others", "g"), false);
  assertEquals(grants.sees("stream", "t1/ns/others"), true);
});

Deno.test("an embedded broker denies stream.append to a client that lacks stream.publish", () => {
  const who = { tenant: "t1", subject: "s", expiresAtSeconds: 1 };
  const own = allGrants({ ...who, allows: (action) => action !== "stream.publish" });
  const { grants } = grantsFrom({ ...who, permissions: ["stream.read:stream:t1/ns/a"] });
  for (const each of [own, allGrants(grants)]) {
    const allowed = ["stream.read", "stream.append"].map((it) => each.allows(it, "stream:t1/ns/a"));
    assertEquals(allowed, [true, false]);
  }
});

Deno.test("an embedder's own `allowsGroup` overrides stream permissions for group access", () => {
  const known = { tenant: "t1", subject: "s", expiresAtSeconds: 1, allows: () => true };
  const grants = allGrants({ ...known, allowsGroup: () => false, sees: () => false });
  assertEquals(grants.allowsGroup("group.consume", "t1/ns/jobs", "g"), false);
  assertEquals(grants.sees("stream", "t1/ns/jobs"), false);
});

Deno.test("an embedded broker can be started with partial settings", async () => {
  const { cert, key } = await testCertificates();
  const broker = await startBroker({
    settings: { quicBind: { hostname: "127.0.0.1", port: 0 } },
    transport: nativeTransport,
    tls: { cert, key },
    catalog: new ListedCatalog({ streams: {}, cacheMemoryBytes: 1024 }),
    tokens: TOKENS,
    log: LOG,
    metrics: createBrokerMetrics({ tenantMetricsMax: 100 }),
  });
  await broker.close();
  assertEquals(broker.address, `127.0.0.1:${broker.port}`);
});
