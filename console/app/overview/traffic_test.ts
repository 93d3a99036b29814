// Tests the traffic rates and the problem reports that are derived from broker statistics.

import type { InspectedBroker } from "@felix/client";
import { assertEquals } from "@std/assert";
import { brokerFindings } from "./broker_findings.ts";
import { Traffic } from "./traffic.ts";

const DAY_MS = 86_400_000;
const HEALTHY: InspectedBroker = {
  nodeId: "a",
  uptimeMs: 1000,
  published: 0,
  delivered: 0,
  acknowledged: 0,
  cacheRequests: 0,
  fullWrites: 0,
  failedLogs: 0,
  damagedLogs: 0,
  disk: { bytes: 1000, freeBytes: 100 },
  certificate: { listener: "clients", expiresAt: new Date(14 * DAY_MS) },
};

Deno.test("rates sum over brokers; a restarted or missing broker causes no spike", () => {
  const traffic = new Traffic();
  const rate = (...answers: [nodeId: string, uptimeMs: number, published: number][]) => {
    traffic.record(
      answers.map(([nodeId, uptimeMs, published]) => ({ ...HEALTHY, nodeId, uptimeMs, published })),
    );
    return traffic.perSecond("published");
  };
  assertEquals(rate(["a", 1000, 50], ["b", 9000, 900]), null);
  assertEquals(rate(["a", 3000, 70], ["b", 10_000, 905]), 15);
  assertEquals(rate(["a", 4000, 71], ["b", 500, 2000]), 1);
  assertEquals(rate(["b", 1500, 2002]), 2);
});

Deno.test("a disk counts as full for five minutes after a refused write", () => {
  const traffic = new Traffic();
  const isFull = (uptimeMs: number, fullWrites: number) => {
    traffic.record([{ ...HEALTHY, uptimeMs, fullWrites }]);
    return traffic.brokers()[0]!.isFull;
  };
  const seen = [isFull(0, 7), isFull(1000, 8), isFull(300_000, 8), isFull(301_000, 8)];
  assertEquals(seen, [false, true, true, false]);
});

Deno.test("low disk space, failed or damaged logs and expiring certificates are reported", () => {
  const found = (more: Partial<InspectedBroker>, nowMs = 0, isFull = false) =>
    brokerFindings({ ...HEALTHY, ...more, isFull }, "", nowMs).map(({ text }) => text);
  const disk = { bytes: 1000, freeBytes: 99 };
  assertEquals(found({}), []);
  assertEquals(found({ disk: null, certificate: null }), []);
  assertEquals(found({ disk }), ["99 B of 1,000 B free on a"]);
  assertEquals(found({ disk }, 0, true), ["Writes are refused on a"]);
  assertEquals(found({ failedLogs: 1, damagedLogs: 2 }), [
    "1 failed log on a",
    "2 damaged logs on a",
  ]);
  assertEquals(found({}, DAY_MS), ["The certificate for clients of a expires in 13 d"]);
  assertEquals(found({}, 16 * DAY_MS), ["The certificate for clients of a expired 2 d ago"]);
});
