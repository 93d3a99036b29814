// The log output of a cluster member that has no peer certificate.

import { createLog } from "@felix/service";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { load } from "../../config/testing/config_fixture.ts";
import { ClusterClock } from "../../cluster/cluster_clock.ts";
import { makeParts } from "../assemble.ts";
import { ClusterNode } from "./cluster_node.ts";
import { realHost } from "../host.ts";

/** Returns the level and hint of each line logged by a broker without peer certificates. */
async function linesOf(storeId: string | null): Promise<[level: string, hint: string][]> {
  const lines: string[] = [];
  const write = (line: string) => void lines.push(line);
  const log = createLog({ component: "broker", filter: "debug", format: "json", write });
  const { settings } = load({
    bare: true,
    env: {
      FELIX_NODE_ID: "b1",
      FELIX_NODE_ADVERTISE_ADDR: "127.0.0.1:5001",
      FELIX_NODE_TOKEN: "token",
      FELIX_CONTROLPLANE_URL: "http://127.0.0.1:9",
    },
  });
  const link = new ClusterNode(
    settings,
    storeId,
    realHost(settings, null),
    log,
    new ClusterClock(Date.now, () => 0, log),
  );
  const { catalog } = makeParts(settings, null, link.map, log);
  assertEquals(await link.openPeers(null, null, catalog), true);
  assertEquals(link.map.replicas, null);
  return lines.map((line) => JSON.parse(line)).map(({ level, hint }) => [level, hint]);
}

Deno.test("a cluster member without peer certificates warns if it has durable data", async () => {
  const [[level, hint], ...more] = await linesOf("its directory") as [[string, string]];
  assertEquals([level, more], ["warn", []]);
  for (const end of ["CERT", "KEY", "CA"]) assertStringIncludes(hint, `FELIX_INTERNAL_TLS_${end}`);
  assertEquals(await linesOf(null), [["debug", hint]]);
});
