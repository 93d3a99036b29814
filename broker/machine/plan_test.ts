// What `felix server` reports about a `cluster.json` that was edited by hand.

import { ConfigError } from "@felix/service";
import { assertMatch, assertThrows } from "@std/assert";
import { parseClusterFile } from "./plan.ts";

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
