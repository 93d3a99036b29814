// The broker as a child process: exit codes, output, signal handling and cleanup.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { freePorts } from "../tests/support/free_ports.ts";
import { ServerProcess } from "../tests/support/server_process.ts";
import { ensureDevelopmentKey } from "./dev/development_token.ts";
import { eventually, readJson, run } from "./process/testing/broker_process.ts";

const MAIN = "broker/main.ts";
const directory = Deno.makeTempDirSync();
const { jwksFile } = await ensureDevelopmentKey(directory);
const catalog = `${directory}/catalog.yml`;
const BASE = {
  FELIX_JWKS_FILE: jwksFile,
  FELIX_CATALOG_FILE: catalog,
  FELIX_QUIC_BIND: "127.0.0.1:0",
  FELIX_BROKER_METRICS_BIND: "127.0.0.1:0",
};

function writeCatalog(...streams: string[]): void {
  const list = streams.map((name) => `{ name: ${name} }`).join(", ");
  Deno.writeTextFileSync(
    catalog,
    `tenants: [{ id: t1, namespaces: [{ name: n, streams: [${list}] }] }]\n`,
  );
}

writeCatalog("events");
Deno.test.afterAll(() => Deno.removeSync(directory, { recursive: true }));

Deno.test("--help and --version need no settings", async () => {
  const version = await run(MAIN, ["--version"]);
  assertEquals([version.code, version.stdout], [0, "felix-broker 0.12.0\n"]);
  const help = await run(MAIN, ["--help"]);
  assertEquals(help.code, 0);
  assertStringIncludes(help.stdout, "--print-config");
});

Deno.test("invalid settings exit with status 2 and a one-line message", async () => {
  const cases: [string[], Record<string, string>, string][] = [
    [["--check"], {}, "FELIX_CONTROLPLANE_URL must be set for auth"],
    [["--check"], { ...BASE, FELIX_CATALOG_FILE: `${directory}/none` }, "there is no file"],
    [["--print-config"], { ...BASE, FELIX_NODE_ID: "b" }, "FELIX_CONTROLPLANE_URL"],
    [["--nonsense"], BASE, "--nonsense"],
  ];
  for (const [args, env, part] of cases) {
    const { code, stdout, stderr } = await run(MAIN, args, env);
    assertEquals([code, stdout], [2, ""]);
    assertStringIncludes(stderr, part);
    assertEquals(stderr.split("\n").length, 2, stderr);
    assertEquals(stderr.startsWith("felix-broker: "), true);
  }
});

Deno.test("--print-config and --check bind nothing and warn on stderr", async () => {
  const env = { ...BASE, FELIX_QUIC_BINT: "x" };
  const printed = await run(MAIN, ["--print-config"], env);
  assertEquals(printed.code, 0);
  assertStringIncludes(printed.stdout, 'quic_bind: "127.0.0.1:0" # source: env FELIX_QUIC_BIND');
  assertStringIncludes(printed.stderr, "FELIX_QUIC_BINT; did you mean FELIX_QUIC_BIND?");
  const checked = await run(MAIN, ["--check"], env);
  assertEquals([checked.code, checked.stdout, checked.stderr], [0, "", printed.stderr]);
  const empty = `${directory}/empty.yml`;
  Deno.writeTextFileSync(empty, "");
  const { code, stderr } = await run(MAIN, ["--check"], { ...BASE, FELIX_CATALOG_FILE: empty });
  assertEquals(code, 0);
  assertStringIncludes(stderr, `warning: ${empty} lists no stream and no cache`);
});

Deno.test("a broker process serves, reloads, drains, and removes its dev file", async () => {
  const devFile = `${directory}/dev.json`;
  const env = {
    ...BASE,
    FELIX_DEV_FILE: devFile,
    FELIX_DEV_INFO: '{"tenant":"t1"}',
    FELIX_TLS_CERT_EXPORT: `${directory}/ca.pem`,
    FELIX_CORE_SHARDS: "3",
    FELIX_KAFKA_TLS: "true",
  };
  await using broker = new ServerProcess({ module: MAIN, env });
  const info = await eventually("the broker serves", () => readJson(devFile));
  assertEquals(info["pid"], broker.pid);
  assertEquals(info["tenant"], "t1");
  const base = String(info["metrics"]);
  assertEquals(await ask(`${base}/ready`), [200, "ok"]);
  assertEquals(await ask(`${base}/live`), [200, "ok"]);
  const [, metrics] = await ask(`${base}/metrics`);
  assertStringIncludes(metrics, "\nfelix_ready_state 1\n");
  writeCatalog("events", "more");
  broker.signal("SIGHUP");
  await eventually("the catalog is synced again", () => {
    const synced = messages(broker.stdout, "catalog synced");
    return synced.length === 2 ? synced : null;
  });
  Deno.writeTextFileSync(catalog, "tenants: []");
  broker.signal("SIGHUP");
  await eventually("a word about an empty catalog", () => {
    const warning = `${catalog} lists no stream and no cache: every request for one is not_found`;
    return messages(broker.stdout, warning)[0] ?? null;
  });
  Deno.writeTextFileSync(catalog, "nonsense: 1");
  broker.signal("SIGHUP");
  await eventually("the bad catalog is refused", () => {
    const failed = "catalog reload failed; the catalog stays as it is";
    return messages(broker.stdout, failed)[0] ?? null;
  });
  const code = await broker.stop();
  const { stdout, stderr } = broker;
  assertEquals([code, stderr], [0, ""]);
  assertEquals(readJson(devFile), null, "the dev file is gone");
  assertEquals(messages(stdout, "catalog synced").map((line) => line["streams"]), [1, 2, 0]);
  assertEquals(messages(stdout, "using a generated self-signed certificate").length, 1);
  assertEquals(messages(stdout, "set but not applied by this build")[0]!["names"], [
    "FELIX_CORE_SHARDS",
  ]);
  assertEquals(messages(stdout, "set for features that this build does not have").length, 1);
  for (const msg of ["quic listener started", "broker started", "shutdown requested"]) {
    assertEquals(messages(stdout, msg).length, 1, msg);
  }
  assertEquals(messages(stdout, "drain complete").length, 1);
  writeCatalog("events");
});

Deno.test("an address that is in use exits with status 1 and is named in the error", async () => {
  const taken = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  try {
    const address = `127.0.0.1:${taken.addr.port}`;
    const { code, stdout } = await run(MAIN, [], { ...BASE, FELIX_BROKER_METRICS_BIND: address });
    assertEquals(code, 1);
    const [line] = messages(stdout, "metrics listener cannot be bound");
    assertEquals([line!["addr"], line!["setting"]], [address, "FELIX_BROKER_METRICS_BIND"]);
  } finally {
    taken.close();
  }
});

Deno.test("a worker whose port is taken ends the broker with status 1", async () => {
  const [first, taken] = portsInARow();
  try {
    const { code, stdout } = await run(MAIN, [], {
      ...BASE,
      FELIX_QUIC_BIND: `127.0.0.1:${first}`,
      FELIX_BROKER_WORKERS: "2",
      FELIX_DURABLE_STORAGE_DIR: `${directory}/data`,
    });
    assertEquals(code, 1);
    const [line] = messages(stdout, "quic listener cannot be started");
    assertEquals([line!["worker"], line!["addr"]], [2, `127.0.0.1:${first + 1}`]);
  } finally {
    taken.close();
  }
});

/** Returns a free UDP port, and a socket that occupies the next port. */
function portsInARow(): [number, Deno.DatagramConn] {
  const bind = (port: number) =>
    Deno.listenDatagram({ transport: "udp", hostname: "127.0.0.1", port });
  for (;;) {
    const taken = bind(0);
    const first = (taken.addr as Deno.NetAddr).port - 1;
    try {
      bind(first).close();
      return [first, taken];
    } catch {
      taken.close();
    }
  }
}

async function ask(url: string): Promise<[number, string]> {
  const response = await fetch(url);
  return [response.status, await response.text()];
}

/** The log lines with this message; every line must be JSON. */
function messages(stdout: string, msg: string): Record<string, unknown>[] {
  const lines = stdout.split("\n").slice(0, -1).map((line) => JSON.parse(line));
  return lines.filter((line) => line.msg === msg);
}

Deno.test("a broker that is waiting for its control plane exits cleanly on SIGTERM", async () => {
  const [peers, controlPlane] = await freePorts(2);
  const env = {
    FELIX_NODE_ID: "b",
    FELIX_NODE_ADVERTISE_ADDR: `127.0.0.1:${peers}`,
    FELIX_NODE_TOKEN: "t",
    // No server listens on this port.
    FELIX_CONTROLPLANE_URL: `http://127.0.0.1:${controlPlane}`,
    FELIX_QUIC_BIND: "127.0.0.1:0",
    FELIX_BROKER_METRICS_BIND: "127.0.0.1:0",
  };
  await using broker = new ServerProcess({ module: MAIN, env });
  await eventually(
    "it says that it waits",
    () => broker.stdout.includes("control plane unreachable"),
  );
  assertEquals(await broker.stop(), 0);
});
