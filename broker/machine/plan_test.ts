// What `felix server` reports about a `cluster.json` that was edited by hand.

import { ConfigError } from "@felix/service";
import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { brokerVariables, parseClusterFile } from "./plan.ts";

Deno.test("a mistake in cluster.json is reported with the file and the field", () => {
  const ports = { client: 1, peer: 2, api: 3, raft: 4, brokerMetrics: 5, controlPlaneMetrics: 6 };
  const good = JSON.stringify({ id: 1, clusterId: "c", ports, machines: [{ id: 1, host: "h" }] });
  for (
    const [text, expected] of [
      [good.replace('"h"', '"h",'), /cluster\.json: .*JSON/],
      [good.replace('"client":1', '"client":70000'), /cluster\.json: ports\.client: .*65535/],
      [good.replace('"id":1', '"id":2'), /cluster\.json: id: is not among the machines/],
      [null, /not a machine's directory/],
    ] as const
  ) assertMatch(assertThrows(() => parseClusterFile("node", text), ConfigError).message, expected);
});

Deno.test("workers listen for Kafka clients on consecutive ports", () => {
  const ports = { client: 1, peer: 2, api: 3, raft: 4, brokerMetrics: 5, controlPlaneMetrics: 6 };
  const third = (kafka: object, env = {}) => {
    const file = {
      id: 1,
      clusterId: "c",
      ports: { ...ports, ...kafka },
      machines: [{ id: 1, host: "h" }],
    };
    const cluster = parseClusterFile("node", JSON.stringify(file));
    const place = { directory: "d", dataDirectory: "d", address: "10.0.0.1", bind: "0.0.0.0" };
    const variables = brokerVariables({ cluster, ...place, workers: 3, mayFound: false }, env, 3);
    return [variables["FELIX_KAFKA_LISTEN"], variables["FELIX_KAFKA_ADVERTISE_ADDR"]];
  };
  assertEquals(third({}), [undefined, undefined]);
  assertEquals(third({ kafka: 9092 }, { FELIX_KAFKA_ADVERTISE_ADDR: "k:100" }), [
    "0.0.0.0:9094",
    "k:102",
  ]);
});

Deno.test("the fsync mode of cluster.json yields to a variable and to a configuration file", () => {
  const ports = { client: 1, peer: 2, api: 3, raft: 4, brokerMetrics: 5, controlPlaneMetrics: 6 };
  const modeOf = (fsyncMode?: string, env = {}, hasConfigFile = false) => {
    const file = { id: 1, clusterId: "c", ports, fsyncMode, machines: [{ id: 1, host: "h" }] };
    const cluster = parseClusterFile("node", JSON.stringify(file));
    const place = { directory: "d", dataDirectory: "d", address: "10.0.0.1", bind: "0.0.0.0" };
    const machine = { cluster, ...place, workers: 1, mayFound: false, hasConfigFile };
    return brokerVariables(machine, env)["FELIX_DURABLE_FSYNC_MODE"];
  };
  assertEquals([modeOf(), modeOf("shared")], [undefined, "shared"]);
  assertEquals(modeOf("shared", { FELIX_DURABLE_FSYNC_MODE: "none" }), "none");
  assertEquals(modeOf("shared", {}, true), undefined);
});
