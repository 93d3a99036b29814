// The number of a machine's workers, and the identity, ports and budgets of each.

import { ConfigError } from "@felix/service";
import { assertEquals, assertThrows } from "@std/assert";
import type { MachineFile } from "./cluster_file.ts";
import { brokerVariables, type Machine } from "./plan.ts";
import { countWorkers, portsOfWorkers } from "./workers.ts";

const CLUSTER: MachineFile = {
  id: 2,
  clusterId: "c",
  machines: [{ id: 2, host: "h" }],
  ports: {
    client: 5000,
    peer: 5001,
    api: 8443,
    raft: 8444,
    brokerMetrics: 8080,
    controlPlaneMetrics: 8081,
  },
};
const PLACES = { directory: "/d", dataDirectory: "/d/data", address: "127.0.0.2", bind: "::1" };
const MACHINE: Machine = { cluster: CLUSTER, ...PLACES, workers: 4, mayFound: false };

Deno.test("`auto` starts one worker per two cores and 2 GiB, at least 1 and at most 4", () => {
  const auto = (cores: number, gibibytes: number) =>
    countWorkers("auto", () => ({ cores, memoryBytes: gibibytes * 2 ** 30 }));
  assertEquals([auto(1, 1), auto(3, 64), auto(4, 64), auto(64, 5), auto(64, 64)], [1, 1, 2, 2, 4]);
  for (const wrong of ["0", "17", "2.5", "", "many"]) {
    assertThrows(() => countWorkers(wrong, null!), ConfigError, "1 to 16");
  }
});

Deno.test("the first worker uses the machine's id, ports and data; others get their own", () => {
  const identity = (worker: number) => {
    const env = { FELIX_CLIENT_ADVERTISE_ADDR: "public:6000" };
    const variables = brokerVariables(MACHINE, env, worker);
    const addresses = [
      "QUIC_BIND",
      "CLIENT_ADVERTISE_ADDR",
      "INTERNAL_BIND",
      "NODE_ADVERTISE_ADDR",
    ];
    return ["NODE_ID", "DURABLE_STORAGE_DIR", ...addresses, "BROKER_METRICS_BIND"]
      .map((name) => variables[`FELIX_${name}`]).join(" ");
  };
  assertEquals([identity(1), identity(3)], [
    "node-2 /d/data/broker [::1]:5000 public:6000 [::1]:5001 127.0.0.2:5001 [::1]:8080",
    "node-2.worker-3 /d/data/broker-3 [::1]:5020 public:6020 [::1]:5021 127.0.0.2:5021 [::1]:8100",
  ]);
});

Deno.test("workers split what the control plane leaves, and their heaps half the machine", () => {
  const machine = { ...MACHINE, memoryBytes: (160 + 4 * 512) * 2 ** 20 };
  const variables = brokerVariables(machine, { FELIX_MEMORY_BYTES: `${machine.memoryBytes}` });
  assertEquals(variables["FELIX_MEMORY_BYTES"], `${2 ** 29}`);
  assertEquals(variables["DENO_V8_FLAGS"], "--max-old-space-size=276");
  assertEquals(brokerVariables(MACHINE, {})["FELIX_MEMORY_BYTES"], undefined);
});

Deno.test("each worker gets a configured budget in full", () => {
  const name = "FELIX_CACHE_MEMORY_BYTES";
  assertEquals(brokerVariables(MACHINE, { [name]: "1000" })[name], "1000");
  assertEquals(brokerVariables({ ...MACHINE, workers: 1 }, {})[name], undefined);
});

Deno.test("the peer transport comes from cluster.json unless the environment overrides it", () => {
  const name = "FELIX_INTERNAL_TRANSPORT";
  const machine: Machine = { ...MACHINE, cluster: { ...CLUSTER, peerTransport: "tcp" } };
  assertEquals(brokerVariables(MACHINE, {})[name], undefined);
  assertEquals(brokerVariables(machine, {})[name], "tcp");
  assertEquals(brokerVariables(machine, { [name]: "quic" })[name], "quic");
});

Deno.test("a worker port that collides with another port or exceeds 65535 is refused", () => {
  assertEquals(portsOfWorkers(CLUSTER, [2]), [5010, 5011, 8090]);
  for (const [ports, port] of [[{ api: 5010 }, "5010"], [{ peer: 65_530 }, "65540"]] as const) {
    const cluster = { ...CLUSTER, ports: { ...CLUSTER.ports, ...ports } };
    assertThrows(() => portsOfWorkers(cluster, [2]), ConfigError, `port ${port}`);
  }
});
