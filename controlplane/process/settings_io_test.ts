// Where settings come from, and which are refused (spec/controlplane.md §15).

import { ConfigError, unknownVariables } from "@felix/service";
import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { ineffectiveVariables, readSettings, SETTINGS } from "./settings.ts";

function readExactly(variables: Record<string, string>, file = "") {
  const all: Record<string, string> = { FELIX_CONTROLPLANE_CONFIG: file && "f", ...variables };
  return readSettings((name) => all[name], () => file);
}

/** Reads the settings of an instance that needs no certificate. */
function read(variables: Record<string, string> = {}, file = "") {
  return readExactly({ FELIX_CONTROLPLANE_PLAINTEXT: "true", ...variables }, file);
}

Deno.test("the environment wins over the file, and the file over defaults", () => {
  const file = "bind_addr: 127.0.0.1:1\nregion_id: eu\nnode_liveness: { sweep_interval_ms: 7 }\n";
  const settings = read({ FELIX_REGION_ID: "us" }, file);
  const { bind, regionId, sweepIntervalMs, drainMs, tlsCert } = settings;
  assertEquals({ bind, regionId, sweepIntervalMs, drainMs, tlsCert }, {
    bind: { hostname: "127.0.0.1", port: 1 },
    regionId: "us",
    sweepIntervalMs: 7,
    drainMs: 25_000,
    tlsCert: null,
  });
  assertEquals(read({ FELIX_REGION_BRIDGES: "a>b, b > a" }).regionBridges, [
    { source: "a", destination: "b" },
    { source: "b", destination: "a" },
  ]);
});

Deno.test("text settings that look like numbers are kept verbatim", () => {
  for (const text of ["007", "1e3", "1.10"]) {
    assertEquals(read({}, `region_id: ${text}`).regionId, text);
  }
  assertEquals(read({ FELIX_BOOTSTRAP_TOKEN: "secret\n" }).bootstrapToken, "secret");
});

Deno.test("booleans are parsed as in the broker", () => {
  const isOn = (text: string) => read({ FELIX_PROMOTE_REQUIRE_REPORT: text }).promoteRequireReport;
  assertEquals(["1", "true", "yes", "YES"].map(isOn), [true, true, true, true]);
  assertEquals(["0", "false", "no", "No"].map(isOn), [false, false, false, false]);
});

Deno.test("the bootstrap secret may be in a file", () => {
  const secret = { FELIX_BOOTSTRAP_TOKEN_FILE: "f", FELIX_CONTROLPLANE_BIND: "127.0.0.1:1" };
  const readFile = () => " in the file\n";
  assertEquals(
    readSettings((name) => (secret as Record<string, string>)[name], readFile).bootstrapToken,
    "in the file",
  );
  const both: Record<string, string> = { ...secret, FELIX_BOOTSTRAP_TOKEN: "itself" };
  assertEquals(readSettings((name) => both[name], readFile).bootstrapToken, "itself");
});

const REFUSED: readonly (readonly [Record<string, string>, string])[] = [
  [{ FELIX_CONTROLPLANE_BIND: "localhost:1" }, "FELIX_CONTROLPLANE_BIND"],
  [{ FELIX_NODE_HEARTBEAT_INTERVAL_MS: "5s" }, "FELIX_NODE_HEARTBEAT_INTERVAL_MS"],
  [{ FELIX_NODE_EXPIRY_TIMEOUT_MS: "5000" }, "heartbeat interval"],
  [{ FELIX_NODE_REGRANT_MARGIN_MS: "0" }, "FELIX_NODE_REGRANT_MARGIN_MS"],
  [{ FELIX_PROMOTE_REQUIRE_REPORT: "on" }, "must be true or false"],
  [{ FELIX_REGION_BRIDGES: "a>b>c" }, "FELIX_REGION_BRIDGES"],
  [{ FELIX_LOG: "loud" }, 'FELIX_LOG: has the level "loud"; use error, warn, info'],
  [{ FELIX_CONTROLPLANE_TLS_CERT: "c" }, "must be set together"],
  [{ FELIX_BOOTSTRAP_ENABLED: "1" }, "FELIX_BOOTSTRAP_TOKEN"],
  [{ FELIX_BOOTSTRAP_TOKEN_FILE: "f" }, "is empty"],
  [{ FELIX_BOOTSTRAP_TLS_CERT: "c", FELIX_BOOTSTRAP_TLS_KEY: "k" }, "must be set together"],
  [{ FELIX_BOOTSTRAP_TOKEN_PREVIOUS: "x" }, "FELIX_BOOTSTRAP_TOKEN"],
  [{ FELIX_BOOTSTRAP_DEV_TOKENS: "true" }, "loopback"],
];

Deno.test("an invalid setting is refused by name", () => {
  for (const [variables, part] of REFUSED) {
    assertThrows(() => read(variables), ConfigError, part);
  }
  assertThrows(() => read({}, "bind: 1"), ConfigError, 'unknown key "bind"');
  assertThrows(() => read({}, "{"), ConfigError, "f line 1");
});

Deno.test("the check for unknown variables accepts every control plane setting", () => {
  const names = Object.fromEntries([...SETTINGS.byName.keys()].map((name) => [name, "x"]));
  assertEquals(unknownVariables({ ...names, FELIX_REGION_IT: "x" }), [
    { name: "FELIX_REGION_IT", didYouMean: ["FELIX_REGION_ID"] },
  ]);
});

Deno.test("the reference's settings match the settings table", async () => {
  const path = new URL("../../docs/reference/control-plane.md", import.meta.url);
  const page = await Deno.readTextFile(path);
  const rows = SETTINGS.all.map(({ name, key, default: byDefault, summary }) => {
    const cells = [name, key, byDefault].map((cell) => cell ? `\`${cell}\`` : "");
    return `| ${[...cells, summary].join(" | ")} |\n`;
  });
  const listed = /(?:^\| `FELIX_.*\n)+/m;
  if (Deno.env.get("FELIX_REGENERATE_DOCS") === "1") {
    await Deno.writeTextFile(path, page.replace(listed, () => rows.join("")));
  }
  const narrow = (text: string) => text.replace(/ +/g, " ");
  assertEquals(
    narrow(listed.exec(await Deno.readTextFile(path))![0]),
    narrow(rows.join("")),
    "stale: run it with FELIX_REGENERATE_DOCS=1",
  );
});

Deno.test("YAML lists, aliases and number notations are supported", () => {
  assertEquals(read({}, "oidc_allowed_algorithms: [ES256, RS256]").oidcAlgorithms, [
    "ES256",
    "RS256",
  ]);
  assertEquals(read({}, "region_bridges:\n  - a>b\n  - b>a").regionBridges.length, 2);
  assertEquals(read({}, "region_bridges: []\nbootstrap: {}").regionBridges, []);
  for (const text of ["*n", "1.6e+01", "0x10", "0o20", "+16", "16.0", "[16]"]) {
    const file = `shutdown_predrain_ms: &n 16\nshutdown_drain_timeout_ms: ${text}`;
    assertEquals(read({}, file).drainMs, 16, text);
  }
  for (const text of ["*missing", "1.5", "[1, 2]"]) {
    assertThrows(() => read({}, `shutdown_drain_timeout_ms: ${text}`), ConfigError);
  }
});

Deno.test("variables that only upstream Felix uses are reported as having no effect", () => {
  const names = [
    "FELIX_CONTROLPLANE_CHANGES_LIMIT",
    "FELIX_CONTROLPLANE_POSTGRES_URL",
    "FELIX_CONTROLPLANE_STORAGE_BACKEND",
  ];
  const all = [...names, ...SETTINGS.all.map(({ name }) => name)];
  assertEquals(ineffectiveVariables(Object.fromEntries(all.map((name) => [name, "1"]))), names);
});

Deno.test("streams, caches and Kafka's offsets get three replicas by default", () => {
  assertEquals(read({}).defaultReplicationFactor, 3);
});

const API_TLS = { FELIX_CONTROLPLANE_TLS_CERT: "c", FELIX_CONTROLPLANE_TLS_KEY: "k" };

Deno.test("the API takes plain HTTP beyond loopback only if a setting asks for it", () => {
  for (const address of ["", "0.0.0.0:1", "[::]:1", "192.0.2.1:1"]) {
    const bind = { FELIX_CONTROLPLANE_BIND: address };
    const { code, message } = assertThrows(() => readExactly(bind), ConfigError);
    assertEquals(code, "conflict");
    assertMatch(message, /FELIX_CONTROLPLANE_TLS_CERT.*FELIX_CONTROLPLANE_PLAINTEXT=true/);
    readExactly({ ...bind, ...API_TLS });
    readExactly({ ...bind, FELIX_CONTROLPLANE_PLAINTEXT: "true" });
    readExactly(bind, "plaintext: true");
  }
  for (const address of ["127.0.0.1:1", "127.0.0.2:1", "[::1]:1"]) {
    readExactly({ FELIX_CONTROLPLANE_BIND: address });
  }
});

Deno.test("the bootstrap listener needs its own certificate beyond loopback", () => {
  const closed = { ...API_TLS, FELIX_BOOTSTRAP_BIND_ADDR: "0.0.0.0:1", FELIX_BOOTSTRAP_TOKEN: "t" };
  const open = { ...closed, FELIX_BOOTSTRAP_ENABLED: "true" };
  readExactly(closed);
  assertThrows(() => readExactly(open), ConfigError, "FELIX_BOOTSTRAP_TLS_CERT");
  readExactly({ ...open, FELIX_CONTROLPLANE_PLAINTEXT: "true" });
  readExactly({
    ...open,
    FELIX_BOOTSTRAP_TLS_CERT: "c",
    FELIX_BOOTSTRAP_TLS_KEY: "k",
    FELIX_BOOTSTRAP_TLS_CLIENT_CA: "a",
  });
});
