// The client's feature offer and the feature names (spec/wire.md §3.5). Only what is implemented
// may be offered.

import { assert, assertEquals } from "@std/assert";
import {
  FEATURE_ACK_ON_COMMIT,
  FEATURE_CACHE_CONDITIONAL,
  FEATURE_HI_LEASE_TOKEN,
  FLAG_EVENT_BATCH_PUBLISHER,
  FLAG_EVENT_BATCH_TIMESTAMPS,
} from "@felix/wire";
import { offerOf, servedFeatures, serves } from "./features.ts";

const plain = offerOf({ ackOnCommit: false, publishers: false, times: false });

Deno.test("`ackOnCommit` and `publishers` are offered to brokers only when enabled", () => {
  assertEquals(plain.client_features & FEATURE_ACK_ON_COMMIT, 0);
  assertEquals(plain.client_flags & FLAG_EVENT_BATCH_PUBLISHER, 0);
  const all = offerOf({ ackOnCommit: true, publishers: true, times: true });
  assert((all.client_features & FEATURE_ACK_ON_COMMIT) !== 0);
  assert((all.client_flags & FLAG_EVENT_BATCH_PUBLISHER) !== 0);
});

Deno.test("features that this client does not implement are not offered", () => {
  assertEquals(plain.client_features_hi & FEATURE_HI_LEASE_TOKEN, 0);
  assertEquals(plain.client_features & FEATURE_CACHE_CONDITIONAL, 0);
  assertEquals(plain.client_flags & FLAG_EVENT_BATCH_TIMESTAMPS, 0);
  assertEquals(plain.client_flags, 0x9fff);
  assert(plain.client_features > 0x7fff_ffff, "the marker of the second word");
});

Deno.test("a broker's negotiated feature bits can be queried by feature name", () => {
  const negotiated = {
    flags: 0x1000,
    features: 0x0000_0004,
    featuresHigh: 0x04,
    publishWindow: 0,
    listenerPorts: [],
  };
  assert(serves(negotiated, "cacheDelete"));
  assert(!serves(negotiated, "topology"));
  assertEquals(servedFeatures(negotiated), ["ackOffset", "cacheDelete", "publishWidth"]);
});
