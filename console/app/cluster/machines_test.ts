// Which brokers the console shows as one machine.

import type { NodeInfo } from "@felix/client/admin";
import { assertEquals } from "@std/assert";
import { machinesOf } from "./machines.ts";

Deno.test("workers are listed under their machine", () => {
  const ids = ["node-1.worker-2", "node-1", "node-10", "node-2.worker-2", "other"];
  const machines = machinesOf(ids.map((nodeId) => ({ node: { nodeId } }) as NodeInfo));
  assertEquals(
    machines.map(({ node, workers }) => `${node.nodeId} ${workers.length}`),
    ["node-1 1", "node-10 0", "node-2.worker-2 0", "other 0"],
  );
});
