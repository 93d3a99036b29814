// Tests the installable packages from an empty folder, following the README: the tarball of `deno
// task package`, and the one that npm builds from a repository. Also tests the client in common
// build tools, and the libraries under a strict compiler. Needs npm and PostgreSQL.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { mirrorAndPromote } from "../../tests/cluster/standby.ts";
import { freePorts, freeUdpPort } from "../../tests/support/free_ports.ts";
import { foundAndReplace, Machines } from "../../tests/support/clusters/machines.ts";
import { programOf, promisedBy } from "../../tests/support/clusters/shell_page.ts";
import { poll } from "../../tests/support/poll.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { checkConditions } from "./conditions_check.ts";
import { checkNestJs, checkOutbox } from "./examples_check.ts";
import { ORDER_PRINTS, readme } from "./readme.ts";
import { run } from "./run.ts";
import { checkTestRunners, checkTools } from "./tools_check.ts";
import { pinnedOrLatest } from "./versions.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const { version: VERSION } = JSON.parse(await Deno.readTextFile(`${ROOT}package.json`));
const PRINTED = ["0", "hello", "0:0:1\thello", "acked 0:0", "stored alice", "online"];
const TOUR_PRINTS = "hello\nonline\n";
const CLIENT_TARBALL = `${ROOT}dist/felix-client-${VERSION}.tgz`;
/** Path of the `felix` command, relative to a subfolder of the installation. */
const FELIX = "../node_modules/.bin/felix";
/** The whole package under the name that the guides import. */
const AS_CLIENT = `@felix/client@file:${ROOT}dist/felix-${VERSION}.tgz`;
/** Works on any stream, and beside other runs of itself. */
const TOUR = `
import { connect } from "@felix/client";

const client = await connect();
const events = await client.stream("events").subscribe();
await client.stream("events").publish("hello");
console.log((await events.next())?.text());
await client.cache("sessions").put("alice", "online");
console.log(await client.cache("sessions").getText("alice"));
await client.close();
`;

Deno.test.beforeAll(async () => void await run(Deno.execPath(), ["task", "package"], ROOT));

/** Runs a server until `use` has finished; returns its standard error. */
async function serve(
  script: string,
  cwd: string,
  isReady: () => Promise<unknown>,
  use: () => Promise<void>,
): Promise<string> {
  const command = new Deno.Command("bash", {
    args: ["-c", `exec ${script}`],
    cwd,
    env: { URL: `file://${ROOT}` },
    stdout: "null",
    stderr: "piped",
  });
  const server = command.spawn();
  const output = new Response(server.stderr).text();
  let ended = false;
  server.status.then(() => ended = true);
  try {
    await poll(() => ended || isReady(), { deadlineMs: 300_000, what: "a broker" });
    if (ended) assert(false, `it ended: ${await output}`);
    await use();
  } finally {
    if (!ended) server.kill("SIGTERM");
    await server.status;
  }
  return await output;
}

/** Runs a `dev` command of the README on free ports; returns its standard error. */
function serveDev(line: string, cwd: string, use: () => Promise<void>): Promise<string> {
  const script = line.replace(/ dev\b( --cluster)?.*\n/, " dev$1 --port 0 --metrics-port 0\n");
  return serve(script, cwd, () => Deno.stat(`${cwd}/.felix/dev.json`), use);
}

/** Like `serveDev`, but fails if the broker logs a warning. */
async function whileServing(line: string, cwd: string, use: () => Promise<void>): Promise<void> {
  const output = await serveDev(line, cwd, use);
  assertEquals(/warn/i.test(output), false, output);
}

/** Runs the README's CLI walkthrough with the `felix` command installed in `cwd`. */
async function tour(cwd: string): Promise<void> {
  const script = `felix() { npx felix "$@"; }\n${await readme("felix pub events hello")}`;
  assertEquals((await run("bash", ["-c", script], cwd)).trim().split("\n"), PRINTED);
}

/** Runs the tour for Node and Bun on `stream`, in all `runtimes` concurrently. */
async function tourIn(runtimes: readonly string[], cwd: string, stream = "events"): Promise<void> {
  const program = TOUR.replaceAll('"events"', `"${stream}"`);
  await Deno.writeTextFile(`${cwd}/tour.mjs`, program);
  const printed = await Promise.all(runtimes.map((runtime) => run(runtime, ["tour.mjs"], cwd)));
  assertEquals(printed, runtimes.map(() => TOUR_PRINTS));
}

/** Installs Bun and Node below `folder`; returns their executables. */
function installRuntimes(folder: string): Promise<string[]> {
  const specifiers = ["bun@1", "node@26"];
  return Promise.all(specifiers.map(async (specifier) => {
    const [name, major] = specifier.split("@");
    const prefix = `${folder}/${name}${major}`;
    await Deno.mkdir(prefix);
    await run("npm", ["install", "--prefix", ".", specifier], prefix);
    const executable = `${prefix}/node_modules/.bin/${name}`;
    assertEquals(/\d+/.exec(await run(executable, ["--version"], prefix))?.[0], major);
    return executable;
  }));
}

/**
 * Runs the tour against the broker of docs/standalone.md, on loopback. `cwd` is a new
 * subfolder of an installation.
 */
async function tourInProduction(runtimes: readonly string[], cwd: string): Promise<void> {
  await Deno.mkdir(`${cwd}/.felix`, { recursive: true });
  const [port, [metricsPort]] = [await freeUdpPort(), await freePorts(1)];
  const local = async (line: string) =>
    (await readme(line))
      .replaceAll("broker.example.com", "localhost")
      .replace("/var/lib/felix", "data")
      .replace(/^(?:deno task|felix) /gm, `${FELIX} `);
  await run("bash", ["-ec", await local("felix keygen certificate")], cwd);
  await Deno.writeTextFile(`${cwd}/catalog.yml`, await readme("tenants:"));
  const access = {
    broker: `localhost:${port}`,
    tenant: "acme",
    namespace: "default",
    tokenFile: "client.token",
    caFile: "ca.pem",
  };
  await Deno.writeTextFile(`${cwd}/.felix/dev.json`, JSON.stringify(access));
  const probes = `127.0.0.1:${metricsPort}`;
  const binds = `FELIX_QUIC_BIND=127.0.0.1:${port} FELIX_BROKER_METRICS_BIND=${probes}`;
  const isReady = async () => await (await fetch(`http://${probes}/ready`)).text() === "ok";
  const script = `env ${binds} ${await local("FELIX_JWKS_FILE")}`;
  await serve(script, cwd, isReady, () => tourIn(runtimes, cwd, "orders"));
}

/**
 * Runs the tour against `dev --cluster`, before and right after a broker is killed.
 * `cwd` is a new subfolder of an installation.
 */
async function tourInCluster(runtimes: readonly string[], cwd: string): Promise<void> {
  await Deno.mkdir(cwd);
  await serveDev((await readme("dev --cluster")).replace("deno task", FELIX), cwd, async () => {
    await tourIn(runtimes, cwd, "ledger");
    const { brokers } = JSON.parse(await Deno.readTextFile(`${cwd}/.felix/dev.json`));
    const shards = await run("bash", ["-c", `${FELIX} shard list ledger --json`], cwd);
    const [, leader] = /"leader":\s*"([^"]+)"/.exec(shards)!;
    Deno.kill(brokers.find(({ id }: { readonly id: string }) => id === leader).pid, "SIGKILL");
    await tourIn(runtimes, cwd, "ledger");
  });
}

const DENO_TEST = `
import { startFelix, testJob } from "@felix/felix/testing";

export const total: Promise<number> = testJob({ total: 1 }).step("a", () => 1);

Deno.test("a cache is created", async () => {
  await using felix = await startFelix();
  await felix.client.cache("users", { create: true }).put("ada", "here");
  await felix.admin.caches.get("users");
});
`;

Deno.test("the local package runs the README's tour in an empty folder", async (context) => {
  await using folder = await temporaryFolder();
  // Install it under both names, since programs of earlier releases import `@felix/felix`.
  await run("npm", ["install", `${ROOT}dist/felix-${VERSION}.tgz`], folder.path);
  await run("npm", ["install", AS_CLIENT], folder.path);
  await whileServing(await readme("npx felix dev"), folder.path, async () => {
    await tour(folder.path);
    await context.step("the README's job runs on Node", async () => {
      await Deno.writeTextFile(`${folder.path}/order.mjs`, await readme("job.step"));
      const printed = await run("node", ["order.mjs"], folder.path);
      assertEquals(printed, ORDER_PRINTS);
    });
    await context.step("the console is served from the package's files", async () => {
      const dev = JSON.parse(await Deno.readTextFile(`${folder.path}/.felix/dev.json`));
      assertMatch(await (await fetch(dev.console)).text(), /src="app.js"/);
      assertMatch(await (await fetch(`${dev.console}app.js`)).text(), /Needs attention/);
    });
    await using alone = await temporaryFolder();
    await context.step("the client installs alone, as one package", async () => {
      await run("npm", ["install", "--prefix", ".", CLIENT_TARBALL], alone.path);
      const installed = await run("npm", ["ls", "--all", "--parseable"], alone.path);
      assertEquals(
        installed.trim().split("\n").slice(1).map((path) => path.split("node_modules/")[1]),
        ["@felix/client"],
      );
    });
    await context.step("the jobs example runs on Node", async () => {
      await Deno.copyFile(`${ROOT}examples/jobs.mjs`, `${alone.path}/jobs.mjs`);
      assertEquals((await run("node", [`${alone.path}/jobs.mjs`], folder.path)).split("\n"), [
        "duplicate: true",
        "sent welcome to ada at attempt 2",
        "sent reminder to ada at attempt 2",
        "",
      ]);
    });
    await context.step("the testing entry works in node:test and type-checks in Deno", async () => {
      await Deno.writeTextFile(`${folder.path}/mail_check.mjs`, await readme("startFelix"));
      await run("node", ["--test", "mail_check.mjs"], folder.path);
      await Deno.writeTextFile(`${folder.path}/cache_test.ts`, DENO_TEST);
      await run(Deno.execPath(), ["test", "-A", "cache_test.ts"], folder.path);
    });
    const devFile = `${folder.path}/.felix/dev.json`;
    await checkTools(context, devFile, {
      "@felix/client": alone.path,
      "@felix/felix/client": folder.path,
    });
  });
});

Deno.test("the local package works in Jest and Vitest", async (context) => {
  await using folder = await temporaryFolder();
  await run("npm", ["install", `${ROOT}dist/felix-${VERSION}.tgz`], folder.path);
  await checkTestRunners(context, folder.path);
});

Deno.test("the README's example runs under unfriendly conditions", (context) =>
  checkConditions(context, `${ROOT}dist/felix-${VERSION}.tgz`));

Deno.test("no package names a folder of the machine that built it", async () => {
  for (const name of ["felix", "felix-client", "felix-wire", "felix-transport"]) {
    const contents = await run("tar", ["-xzOf", `${ROOT}dist/${name}-${VERSION}.tgz`], ".");
    const found = [`file://${ROOT}`, "amd-module"];
    assertEquals(found.filter((text) => contents.includes(text)), [], name);
  }
});

const LINTERS = ["@arethetypeswrong/cli@0.18.6", "publint@0.3.25"];

Deno.test("the packages pass publint and arethetypeswrong", async () => {
  await using folder = await temporaryFolder();
  await run("npm", ["install", "--prefix", ".", ...LINTERS], folder.path);
  const exceptions = [
    // Both builds share one set of declarations, so that their types are the same types. That is
    // wrong only for a default import, and nothing is exported as a default.
    ...["--ignore-rules", "false-cjs"],
    // These have no CommonJS build, because they are for `--import`.
    ...["--exclude-entrypoints", "./bullmq/register", "./client/bullmq/register"],
  ];
  for (const tarball of [CLIENT_TARBALL, `${ROOT}dist/felix-${VERSION}.tgz`]) {
    await run("npx", ["publint", "run", tarball], folder.path);
    await run("npx", ["attw", tarball, ...exceptions], folder.path);
  }
});

const ADAPTED = [
  "keyv@5.6.0",
  "@keyv/test-suite@2.1.2",
  "vitest@4.1.12",
  "cache-manager@7.2.9",
  "express@5.3.0",
  "express-session@1.19.0",
  "@types/express-session@1.19.0",
  "express-rate-limit@8.7.6",
  "socket.io@4.8.4",
  "socket.io-adapter@2.5.9",
  "socket.io-client@4.8.4",
  "@types/node@26.6.13",
  "typescript@7.1.2",
];

const ADAPTER_TYPES = `
import type { FelixClient } from "@felix/client";
import { rateLimitStore } from "@felix/client/express-rate-limit";
import { sessionStore } from "@felix/client/express-session";
import { keyvStore } from "@felix/client/keyv";
import { socketIoAdapter } from "@felix/client/socket-io";
import { rateLimit } from "express-rate-limit";
import session from "express-session";
import type { KeyvStoreAdapter } from "keyv";
import { Server } from "socket.io";
import * as base from "socket.io-adapter";

declare const client: FelixClient;
export const store: KeyvStoreAdapter = keyvStore(client.cache("a"));
session({ secret: "s", store: sessionStore(session, client.cache("a")) });
rateLimit({ store: rateLimitStore(client.counters("a")) });
const sessions = client.cache("a");
new Server().adapter(await socketIoAdapter(base, client.stream("a"), { sessions }));
`;

Deno.test("the adapters work with Keyv, Express and Socket.IO", async () => {
  await using folder = await temporaryFolder();
  const { path } = folder;
  // Skip install scripts: Keyv's test suite depends on sqlite3, but does not use its native add-on.
  await run("npm", ["install", "--ignore-scripts", CLIENT_TARBALL, ...ADAPTED], path);
  await Deno.writeTextFile(`${path}/types.mts`, ADAPTER_TYPES);
  await run("npx", ["tsc", "--strict", "--noEmit", "--module", "nodenext", "types.mts"], path);
  await Deno.copyFile(`${ROOT}deploy/npm/adapters_check.mjs`, `${path}/adapters.test.mjs`);
  // Without `require(esm)`, Node loads the CommonJS build.
  const env = "NODE_OPTIONS=--no-experimental-require-module";
  const deno = `'${Deno.execPath()}' run -A --config '${ROOT}deno.json'`;
  const dev = `${deno} '${ROOT}broker/dev/dev.ts' --port 0 --metrics-port 0`;
  await serve(dev, path, () => Deno.stat(`${path}/.felix/dev.json`), async () => {
    await run("env", [env, "npx", "vitest", "run"], path);
    const guide = programOf(await Deno.readTextFile(`${ROOT}docs/adapters.md`));
    await Deno.writeTextFile(`${path}/adapters.mjs`, guide);
    assertEquals(await run("node", ["adapters.mjs"], path), promisedBy(guide));
  });
});

Deno.test("the NestJS example finishes its job on SIGTERM", () => checkNestJs(CLIENT_TARBALL));

Deno.test("the outbox example adds each job once", () => checkOutbox(CLIENT_TARBALL));

const TRACING = [
  "@opentelemetry/api@1.9.1",
  "@opentelemetry/sdk-trace-node@2.12.2",
];

Deno.test("jobs and steps make spans in OpenTelemetry's SDK", async () => {
  await using folder = await temporaryFolder();
  const { path } = folder;
  await run("npm", ["install", `${ROOT}dist/felix-${VERSION}.tgz`, ...TRACING], path);
  await Deno.copyFile(`${ROOT}deploy/npm/tracing_check.mjs`, `${path}/tracing_check.mjs`);
  await run("node", ["tracing_check.mjs"], path);
});

Deno.test("the publish command that the packaged `felix dev` prints at startup works", async () => {
  const tarball = `${ROOT}dist/felix-${VERSION}.tgz`;
  for (const start of [`npx -y "file:${tarball}"`, "npx felix"]) {
    await using folder = await temporaryFolder();
    const { path } = folder;
    if (start === "npx felix") await run("npm", ["install", tarball], path);
    const script = `${start} dev --port 0 --metrics-port 0 > greeting\n`;
    const command = async () =>
      /^ +(.* pub .*)$/m.exec(await Deno.readTextFile(`${path}/greeting`));
    await serve(script, path, command, async () => {
      await run("bash", ["-c", (await command())![1]!], path);
    });
  }
});

const WITH_CREDENTIALS = `
import { connect } from "@felix/felix/client";
import { AdminClient } from "@felix/felix/client/admin";

const admin = new AdminClient({ credentials: "prod/admin/credentials.json" });
const policy = { subject: "role:app", action: "stream.publish", object: "stream:default/*/*" };
await admin.rbac.addPolicy(policy);
const client = await connect({ credentials: "shop.credentials.json" });
const subscription = await client.stream("orders").subscribe({ start: "earliest" });
console.log(await admin.rbac.removePolicy(policy), (await subscription.next()).text());
await client.close();
`;

Deno.test("the package starts a cluster, and Node connects with credentials", async () => {
  await using folder = await temporaryFolder();
  await run("npm", ["install", "--prefix", ".", `${ROOT}dist/felix-${VERSION}.tgz`], folder.path);
  await using machines = new Machines(folder.path, `${folder.path}/node_modules/.bin`);
  await foundAndReplace(machines);
  await Deno.writeTextFile(`${folder.path}/program.mjs`, WITH_CREDENTIALS);
  assertMatch(await run("node", ["program.mjs"], folder.path), /true.* hello\n/);
});

Deno.test("the package mirrors a stream to another cluster, and promotes it", async () => {
  await using folder = await temporaryFolder();
  await run("npm", ["install", "--prefix", ".", `${ROOT}dist/felix-${VERSION}.tgz`], folder.path);
  await using machines = new Machines(folder.path, `${folder.path}/node_modules/.bin`);
  await mirrorAndPromote(machines);
});

Deno.test("the README's commands and the tour work in an empty folder", async (context) => {
  await using folder = await temporaryFolder();
  await using elsewhere = await temporaryFolder();
  const runtimes = await installRuntimes(elsewhere.path);
  await whileServing('npx -y --allow-git=root "git+$URL" dev\n', folder.path, async () => {
    const install = (await readme("npm install")).replace("$URL", `file://${ROOT}`);
    await run("bash", ["-c", install], folder.path);
    await tour(folder.path);
    await Deno.copyFile(`${ROOT}deploy/npm/client_check.mjs`, `${folder.path}/check.mjs`);
    await context.step("the example runs in Node and Bun against `felix dev`", async () => {
      await tourIn(runtimes, folder.path);
      for (const runtime of runtimes) await run(runtime, ["check.mjs"], folder.path);
    });
    await context.step("the tour runs in Deno without --unstable-net", async () => {
      const deno = ["run", "--allow-net", "--allow-read", "tour.mjs"];
      assertEquals(await run(Deno.execPath(), deno, folder.path), TOUR_PRINTS);
    });
    await context.step(
      "the tour runs in Node and Bun against a standalone broker",
      () => tourInProduction(runtimes, `${folder.path}/production`),
    );
    await context.step(
      "the tour runs in Node and Bun before and after a broker is killed",
      () => tourInCluster(runtimes, `${folder.path}/cluster`),
    );
    // Until now the optional QUIC package was absent. Install it to test `alpnBroker`, a QUIC-only
    // port like that of an older broker.
    assertEquals(existsSync(`${folder.path}/node_modules/@matrixai/quic`), false);
    await run("npm", ["install", "@matrixai/quic@2.0.9"], folder.path);
    for (const runtime of runtimes) await run(runtime, ["check.mjs", "alpnBroker"], folder.path);
  });
});

const PROGRAM = `
import { connect, type FelixClient } from "@felix/client";
import { connect as connectInNode } from "@felix/felix/client";
import { AdminClient } from "@felix/client/admin";
import { FelixError } from "@felix/client/errors";
import { tokenFile } from "@felix/client/tokens";
import { nativeTransport } from "@felix/transport";
import { issueCertificate } from "@felix/transport/certificates";
import { quicheTransport } from "@felix/transport/quiche";
import { encodeMessage } from "@felix/wire";

export const used = [AdminClient, FelixError, nativeTransport, issueCertificate, quicheTransport];
export const inNode: typeof connectInNode = connectInNode;
export const client: Promise<FelixClient> = connect({
  addresses: "broker:5000",
  tenant: "t1",
  token: tokenFile("token"),
  transport: quicheTransport,
});
export const encode: typeof encodeMessage = encodeMessage;
`;

Deno.test("the libraries install together, and their types pass a strict compiler", async () => {
  await using folder = await temporaryFolder();
  const names = ["wire", "transport", "client"];
  const packages = names.map((library) => `${ROOT}dist/felix-${library}-${VERSION}.tgz`);
  packages.push(`${ROOT}dist/felix-${VERSION}.tgz`);
  const compiler = ["typescript@7.1.2", "@types/node@26.6.13"];
  await run("npm", ["install", "--ignore-scripts", ...packages, ...compiler], folder.path);
  for (const library of names) {
    await Deno.stat(`${folder.path}/node_modules/@felix/${library}/LICENSE`);
  }
  await Deno.writeTextFile(`${folder.path}/program.mts`, PROGRAM);
  const strict = ["--strict", "--exactOptionalPropertyTypes", "--noUncheckedIndexedAccess"];
  const how = ["--noEmit", "--module", "nodenext", "--target", "esnext", "--types", "node"];
  await run("npx", ["tsc", ...strict, ...how, "program.mts"], folder.path);
  await run(
    "node",
    ["--input-type=module", "--eval", 'await import("@felix/client")'],
    folder.path,
  );
});

const KEYV_PROGRAM = `
import { connect } from "@felix/client";
import { keyvStore } from "@felix/client/keyv";
import { Keyv } from "keyv";

const client = await connect();
const keyv = new Keyv({ store: keyvStore(client.cache("keyv", { create: true })) });
await keyv.set("a", { b: 1 }, 60_000);
console.log(await keyv.get("a"), await keyv.delete("a"), await keyv.has("a"));
await client.close();
`;

Deno.test("the client works with the newest Node, TypeScript and Keyv", async () => {
  await using folder = await temporaryFolder();
  const { path } = folder;
  const newest = pinnedOrLatest(
    "node@26.15.1",
    "@types/node@26.6.13",
    "typescript@7.1.2",
    "keyv@6.3.0",
  );
  await run("npm", ["install", CLIENT_TARBALL, ...newest], path);
  await Deno.writeTextFile(`${path}/keyv.mts`, KEYV_PROGRAM);
  await run(
    "npx",
    ["tsc", "--strict", "--module", "nodenext", "--types", "node", "keyv.mts"],
    path,
  );
  const node = `${path}/node_modules/.bin/node`;
  const deno = `'${Deno.execPath()}' run -A --config '${ROOT}deno.json'`;
  const dev = `${deno} '${ROOT}broker/dev/dev.ts' --port 0 --metrics-port 0`;
  await serve(dev, path, () => Deno.stat(`${path}/.felix/dev.json`), async () => {
    await tourIn([node], path);
    assertEquals(await run(node, ["keyv.mjs"], path), "{ b: 1 } true false\n");
  });
});
