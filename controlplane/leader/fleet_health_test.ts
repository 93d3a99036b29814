// Which health reports show that writes do not wait for the disk (spec/controlplane.md §7.8).

import { assertEquals } from "@std/assert";
import type { HealthReport } from "../model/node_schemas.ts";
import { Cluster } from "../placement/testing/placement_fixture.ts";
import { FleetHealth } from "./fleet_health.ts";

function fsyncsInBackground(report: HealthReport | undefined): boolean {
  const health = new FleetHealth(15_000);
  health.hear({ node_id: "a", incarnation: 1 }, report, 0);
  return health.backgroundFsync([...new Cluster(["a"]).nodes.values()]).has("a");
}

Deno.test("writes are taken to wait for the disk if the fsync mode is missing or unknown", () => {
  for (const report of [{ fsync_mode: "on_commit" }, { fsync_mode: "future" }, {}, undefined]) {
    assertEquals(fsyncsInBackground(report), false);
  }
});

Deno.test("with periodic or no fsyncs, writes wait only for a disk that hangs", () => {
  for (const fsync_mode of ["periodic", "none"]) {
    assertEquals(fsyncsInBackground({ fsync_mode, slow_fsync_ms: 1500 }), true);
    assertEquals(fsyncsInBackground({ fsync_mode, slow_fsync_ms: 5000 }), false);
  }
});
