// `deno task bench workflows [ROW...] [--smoke]`: the same workflows on Felix, Restate and DBOS,
// which take turns in rounds. All fsync, and only Felix has TLS. The clients run in Node, for which
// the peers' libraries are made. Every server listens on loopback only, with its telemetry off.

import { existsSync } from "node:fs";
import process from "node:process";
import { optionsFor } from "../../support/dev_client.ts";
import { freePorts } from "../../support/free_ports.ts";
import { run } from "../../support/install.ts";
import { within } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child } from "../child.ts";
import { findPostgres, startPostgres } from "../queue/postgres_server.ts";
import { readCommandLine, runBenchmark, table, Turns } from "../runner.ts";
import { median } from "../statistics.ts";
import { type CLIENTS, PACKAGES } from "./clients.ts";
import { queueOf, ROWS, WORKER_COUNTS } from "./rows.ts";

/** Starts a server. Resolves to the argument of its client, or to `null` if it is not installed. */
type StartServer = (resources: AsyncDisposableStack) => Promise<object | null>;

const SERVERS: Record<keyof typeof CLIENTS, StartServer> = {
  async Felix(resources) {
    await run(REPOSITORY_ROOT.pathname, "deno task package --bundles");
    const streams = WORKER_COUNTS.map((workers) => ({ name: queueOf(workers), durable: true }));
    const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
    const broker = resources.use(await DevBroker.start({ durable: true, catalog }));
    return { ...optionsFor(broker), transport: "tcp", requestTimeoutMs: 120_000 };
  },
  async Restate(resources) {
    const build = `@restatedev/restate-server-${process.platform}-${process.arch}`;
    const command = `${PACKAGES.pathname}${build}/bin/restate-server`;
    if (!existsSync(command)) return null;
    const { path } = resources.use(await temporaryFolder("felix-bench-"));
    const [node, ingress, admin] = await freePorts(3);
    const env = {
      DO_NOT_TRACK: "1",
      RESTATE_DISABLE_TELEMETRY: "true",
      // Otherwise its AWS library asks the cloud's metadata service for a region.
      AWS_EC2_METADATA_DISABLED: "true",
      AWS_REGION: "none",
      RESTATE_BASE_DIR: path,
      RESTATE_LOG_FILTER: "error",
      RESTATE_LISTEN_MODE: "tcp",
      RESTATE_BIND_IP: "127.0.0.1",
      RESTATE_BIND_PORT: `${node}`,
      RESTATE_ADVERTISED_HOST: "127.0.0.1",
      RESTATE_INGRESS__BIND_ADDRESS: `127.0.0.1:${ingress}`,
      RESTATE_ADMIN__BIND_ADDRESS: `127.0.0.1:${admin}`,
    };
    const server = new Child({ command, args: [], env, cwd: path, quiet: true });
    resources.defer(() => server.terminate("SIGKILL"));
    return { ingress, admin };
  },
  async DBOS(resources) {
    const programs = findPostgres();
    if (programs === null || !existsSync(new URL("@dbos-inc/dbos-sdk", PACKAGES))) return null;
    return { port: resources.use(await startPostgres(programs)).port };
  },
};

const TABLE = table([["row", 20], ["system", 8], ["ms", 9], ["Felix's speed / its", 20]]);

await runBenchmark(async (stop) => {
  const { rows, trials, smoke } = readCommandLine(Deno.args, {
    usage: "deno task bench workflows [ROW...] [--rounds N] [--smoke]",
    rows: (smoke) =>
      smoke ? ROWS.map((row) => ({ ...row, length: Math.min(row.length, 10) })) : ROWS,
    trials: ["rounds", 5],
    transport: "tcp",
  });
  await using resources = new AsyncDisposableStack();
  const systems: { name: string; load: Child }[] = [];
  for (const [name, startServer] of Object.entries(SERVERS)) {
    const target = await startServer(resources);
    if (target === null) {
      print(`${name}: not installed; see tests/bench/README.md`);
      continue;
    }
    const args = [`${import.meta.dirname}/load.ts`, name, JSON.stringify(target)];
    const env = { DO_NOT_TRACK: "1", RESTATE_LOGGING: "ERROR" };
    const load = resources.use(new Child({ command: "node", args, env }));
    await load.answer();
    systems.push({ name, load });
  }
  print(TABLE.head);
  const turns = new Turns(systems, stop);
  for (const row of rows) {
    const takeTurns = (rounds: number, roundMs: number) =>
      turns.run(rounds, async ({ load }) => {
        return (await within(load.ask<{ ms: number }>({ row, roundMs }), row.name, 300_000)).ms;
      });
    if (!smoke) await takeTurns(2, 1500);
    const timesOf = await takeTurns(trials, smoke ? 100 : 1000);
    if (stop.aborted) break;
    const ours = timesOf(systems[0]!);
    for (const system of systems) {
      const times = timesOf(system);
      const ratio = ours.length > 0 ? median(times.map((ms, round) => ms / ours[round]!)) : null;
      const figures = [median(times)?.toFixed(3) ?? "void", ratio?.toFixed(2) ?? ""];
      print(TABLE.line([row.name, system.name, ...figures]));
    }
  }
  for (const [{ name }, reason] of turns.failures) print(`void: ${name}: ${reason}`);
  return turns.failures.size === 0;
});
