// Every supervisor's stop timeout exceeds the server's maximum drain time.

import { assertEquals } from "@std/assert";
import { REPOSITORY_ROOT } from "../support/repository.ts";

const WAITS: readonly (readonly [path: string, seconds: RegExp])[] = [
  ["deploy/felix-broker.service", /^TimeoutStopSec=(\d+)$/gm],
  ["deploy/felix-controlplane.service", /^TimeoutStopSec=(\d+)$/gm],
  ["deploy/compose.yaml", /stop_grace_period: (\d+)s$/gm],
  ["deploy/chart/values.yaml", /^terminationGracePeriodSeconds: (\d+)$/gm],
];

Deno.test("stop timeouts exceed the servers' drain time by ten seconds", async () => {
  const read = (path: string) => Deno.readTextFile(new URL(path, REPOSITORY_ROOT));
  // The control plane of `felix server` takes longest to stop, because of its pre-drain delay.
  const page = await read("docs/reference/control-plane.md");
  const budget = ["PREDRAIN_MS", "DRAIN_TIMEOUT_MS"].map((name) =>
    Number(new RegExp(`FELIX_SHUTDOWN_${name}\`[^\\d]+(\\d+)\``).exec(page)![1])
  );
  const seconds = (budget[0]! + budget[1]!) / 1000 + 10;
  for (const [path, pattern] of WAITS) {
    const found = [...(await read(path)).matchAll(pattern)].map(([, value]) => Number(value));
    assertEquals(found, [seconds], path);
  }
});

Deno.test("the stop timeout of `felix server` covers both drains plus ten seconds", async () => {
  const read = (path: string) => Deno.readTextFile(new URL(path, REPOSITORY_ROOT));
  let seconds = 10;
  for (const page of ["docs/reference/configuration.md", "docs/reference/control-plane.md"]) {
    seconds += Number(/FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS` +\|.*?`(\d+)`/.exec(await read(page))![1]) /
      1000;
  }
  for (
    const [path, pattern] of [
      ["deploy/felix-server.service", /^TimeoutStopSec=(\d+)$/gm],
      ["deploy/compose.cluster.yaml", /stop_grace_period: (\d+)s$/gm],
      ["deploy/chart/values.yaml", /^ {2}terminationGracePeriodSeconds: (\d+)$/gm],
    ] as const
  ) {
    const found = [...(await read(path)).matchAll(pattern)].map(([, value]) => Number(value));
    assertEquals(found, [seconds], path);
  }
});
