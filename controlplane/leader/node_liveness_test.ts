// Broker expiry (spec/controlplane.md §7.3, §17 test 9).

import { assertEquals } from "@std/assert";
import type { Node } from "../model/records.ts";
import { specOf } from "../state/testing/machine_fixture.ts";
import { NodeLiveness } from "./node_liveness.ts";

const SETTINGS = { heartbeatIntervalMs: 5000, expiryTimeoutMs: 15_000, regrantMarginMs: 3750 };

function nodeOf(node_id: string, lifecycle: Node["status"]["lifecycle"], incarnation = 1): Node {
  return {
    node_id,
    spec: specOf("10.0.0.1:5001"),
    status: {
      lifecycle,
      incarnation,
      last_heartbeat_at_millis: 0,
      registered_at_millis: 0,
    },
  };
}

Deno.test("a broker expires after a full timeout of silence under one leader", () => {
  const liveness = new NodeLiveness(SETTINGS);
  const nodes = [nodeOf("a", "live"), nodeOf("b", "draining"), nodeOf("c", "down")];
  const expired = (nowMs: number) => liveness.expired(nodes, nowMs).map(({ node_id }) => node_id);
  assertEquals(expired(1_000_000), [], "it was not heard, but nobody listened");
  liveness.hear({ node_id: "a", incarnation: 1 }, [], 1_010_000);
  assertEquals(expired(1_018_750), []);
  assertEquals(expired(1_018_751), ["b"]);
  assertEquals(expired(1_028_751), ["a", "b"]);
});

Deno.test("registering again resets a broker's expiry timer", () => {
  const liveness = new NodeLiveness(SETTINGS);
  liveness.hear({ node_id: "a", incarnation: 1 }, ["b"], 0);
  const again = nodeOf("a", "live", 2);
  assertEquals(liveness.expired([again], 50_000), []);
  liveness.hear({ node_id: "a", incarnation: 1 }, [], 60_000);
  assertEquals(liveness.silentMs(again, 60_000), 0, "its old life does not count");
  liveness.hear({ node_id: "a", incarnation: 2 }, ["b"], 61_000);
  assertEquals(liveness.suspects([again], 71_000), { a: ["b"] });
  assertEquals(liveness.suspects([again], 71_001), {});
});
