// Brokers without settings join the control plane that runs in their folder.

import { connect } from "@felix/client";
import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { startDevCluster } from "../support/clusters/dev_cluster.ts";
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
  assertMatch(alone.stderr, /^.*deno task controlplane.*\n.*must be set for auth.*\n$/);

  await using first = start("broker");
  await poll(() => first.stderr.includes("waiting briefly"));
  await using planes = start("controlplane", ["--peers"], { FELIX_SHUTDOWN_PREDRAIN_MS: "0" });
  await poll(() => Deno.stat(`${folder.path}/.felix/controlplane/controlplane.json`));
  await using second = start("broker");
  const felix = felixIn(folder.path);
  await poll(async () => /broker-1.*live[^]*broker-2.*live/.test(await done(felix, "node list")));
  await done(felix, "namespace create default");
  await done(felix, "stream create orders");
  await poll(() => done(felix, "pub orders hello"), { everyMs: 200 });
  assertEquals(await Promise.all([first.stop(), second.stop()]), [0, 0]);
  assertEquals(await planes.stop(), 0);
});

Deno.test("the two tasks provide what the development broker does", async () => {
  await using folder = await temporaryFolder();
  const start = (path: string, args: string[], env = {}) => {
    const module = new URL(path, REPOSITORY_ROOT).pathname;
    return new ServerProcess({ module, root: folder.path, args, env });
  };
  const read = (name: string) => Deno.readTextFileSync(`${folder.path}/.felix/${name}`).trim();
  await using planes = start("controlplane/main.ts", ["--peers"]);
  await poll(() => planes.stderr.includes("deno task broker"));
  await using broker = start("broker/main.ts", [], FREE_PORTS);
  await poll(() => broker.stderr.includes("deno task felix pub events hello"));
  const dev = JSON.parse(read("dev.json"));

  const publish = async (token: string, stream: string) => {
    const headers = { authorization: `Bearer ${token}` };
    const url = `http://${dev.broker}/v1/streams/${stream}/records`;
    const response = await fetch(url, { method: "POST", headers, body: '{"text":"hello"}' });
    await response.body?.cancel();
    return response.ok;
  };
  assertEquals(await publish(read("token"), "events"), true);
  const felix = felixIn(folder.path);
  await done(felix, "pub wide hello");
  await done(felix, "cache put sessions ann online");
  await done(felix, "stream create orders");
  {
    await using client = await connect({
      addresses: dev.broker,
      tenant: dev.tenant,
      token: read("token"),
      tls: { caFile: dev.caFile },
      controlPlane: {
        url: dev.controlplanes,
        token: Deno.readTextFileSync(dev.operatorTokenFile).trim(),
      },
    });
    const queue = client.queue("checkout", { create: true });
    await using _worker = queue.work(() => "shipped");
    assertEquals(await (await queue.add({})).result(), "shipped");
  }
  for (const command of ["create app --allow stream.publish:events", "rotate app"]) {
    const credentials = `${folder.path}/app.credentials.json`;
    await done(felix, `credential ${command} --out ${credentials}`);
    await using client = await connect({ credentials });
    await client.stream("events").publish("hello");
  }
  for (const flags of [[], ["--perm", "stream.publish:stream:t1/default/events"]]) {
    await using minter = start("broker/dev/dev.ts", ["token", ...flags]);
    assertEquals((await minter.ended()).code, 0, minter.stderr);
    assertEquals(await publish(minter.stdout.trim(), "events"), true);
    assertEquals(await publish(minter.stdout.trim(), "wide"), flags.length === 0);
  }
  assertStringIncludes(broker.stderr, dev.console);
  assertStringIncludes(broker.stderr, dev.alpnBroker);
  assertEquals((await (await fetch(`${dev.console}config.json`)).json()).brokers, [dev.broker]);
  const logs = [planes, broker].map(({ stdout, stderr }) => stdout + stderr).join("");
  assertEquals(logs.match(/.*"(level|outcome)":"error".*/g), null);
  assertEquals([await broker.stop(), await planes.stop()], [0, 0]);

  // The guide's failover needs the built-in streams and caches on every broker.
  await Deno.remove(`${folder.path}/.felix/dev.json`).catch(() => {});
  await using _cluster = await startDevCluster(`${folder.path}/.felix`);
  for (
    const show of [
      "cache show sessions",
      "cache show wide",
      "stream show events",
      "stream show wide",
    ]
  ) {
    assertStringIncludes(await done(felix, `${show} --json`), '"replication_factor":3');
  }
});
