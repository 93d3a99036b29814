// Retention exemptions, and the hidden cache of a standalone broker.

import { KAFKA_GROUPS } from "@felix/service";
import { assertEquals, assertThrows } from "@std/assert";
import { CatalogError, effectiveRetention, UNLIMITED } from "./catalog_file.ts";
import { catalogOf } from "./parse_catalog.ts";
import { freshCatalog } from "./testing/catalog_fixture.ts";

const withNamespace = (namespace: object) =>
  catalogOf({ tenants: [{ id: "t1", namespaces: [namespace] }] });

Deno.test("default retention limits skip compacted streams and limits set to unlimited", () => {
  const { streams } = withNamespace({
    name: "ns",
    streams: [
      { name: "plain" },
      { name: "ageless", retention: { max_age_seconds: UNLIMITED } },
      { name: "compact", cleanup_policy: "compact", retention: { max_size_bytes: 5 } },
    ],
  });
  const defaults = { maxBytes: 9, maxAgeMicros: 7 };
  assertEquals(streams.map((each) => effectiveRetention(each, defaults)), [
    defaults,
    { maxBytes: 9 },
    {},
  ]);
});

Deno.test("enabling Kafka gives each tenant a hidden cache that stores its consumer groups", () => {
  const catalog = freshCatalog();
  const tenants = () => catalog.caches.list().map(({ definition }) => definition.tenant);
  const empty = { streams: [], caches: [] };
  catalog.apply({ ...empty, tenants: ["a"] });
  assertEquals(tenants(), []);
  catalog.apply({ ...empty, tenants: ["a"], enablesKafka: true });
  assertEquals(tenants(), ["a"]);
  catalog.apply({ ...empty, tenants: ["b"] });
  assertEquals(tenants(), ["b"]);
  assertThrows(() => withNamespace({ name: KAFKA_GROUPS.namespace }), CatalogError, "reserved");
});
