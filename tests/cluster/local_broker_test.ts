// Brokers without settings join the control plane that runs in their folder.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { done, felixIn } from "../support/felix_command.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { ServerProcess } from "../support/server_process.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const FREE_PORTS = { FELIX_QUIC_BIND: "127.0.0.1:0", FELIX_BROKER_METRICS_BIND: "127.0.0.1:0" };

Deno.test("brokers without settings join the control plane started in their folder", async () => {
  await using folder = await temporaryFolder();
  const start = (
    program: string,
    args: string[] = [],
    env: Record<string, string> = FREE_PORTS,
  ) => {
    const module = new URL(`${program}/main.ts`, REPOSITORY_ROOT).pathname;
    return new ServerProcess({ module, root: folder.path, args, env });
  };
  await using alone = start("broker");
  assertEquals((await alone.ended()).code, 2);
  assertStringIncludes(alone.stderr, "deno task controlplane");

  await using planes = start("controlplane", ["--peers"], { FELIX_SHUTDOWN_PREDRAIN_MS: "0" });
  await poll(() => Deno.stat(`${folder.path}/.felix/controlplane/controlplane.json`));
  await using first = start("broker");
  await using second = start("broker");
  const felix = felixIn(folder.path);
  await poll(async () => /broker-1.*live[^]*broker-2.*live/.test(await done(felix, "node list")));
  await done(felix, "namespace create default");
  await done(felix, "stream create orders");
  await poll(() => done(felix, "pub orders hello"), { everyMs: 200 });
  assertEquals(await Promise.all([first.stop(), second.stop()]), [0, 0]);
  assertEquals(await planes.stop(), 0);
});
