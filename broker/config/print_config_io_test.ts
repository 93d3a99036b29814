// The output of `--print-config`, and that its reference page matches the settings tables.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { namesOf } from "@felix/service";
import { configurationPage } from "./documentation.ts";
import { loadConfig } from "./load.ts";
import type { LoadedConfig } from "./load.ts";
import { printConfig, redactUrl } from "./print_config.ts";
import { SETTINGS } from "./table.ts";

function load(env: Record<string, string>, yaml: string | null): LoadedConfig {
  const outcome = loadConfig({ args: ["--print-config"], env, readFile: () => yaml });
  if (!("settings" in outcome)) throw new Error(outcome.mode);
  return outcome;
}

const GOLDEN = `# felix-broker 9.9.9: effective settings, file /usr/local/felix/config.yml
quic_bind: "127.0.0.1:5000" # source: env FELIX_QUIC_BIND
workers: 1 # source: default
quic_alpn_bind: # source: default
quic_engine: "native" # source: default
quic_listener: "on" # source: default
tcp_listener: "auto" # source: default
tcp_idle_timeout_ms: 60000 # source: default
metrics_bind: "0.0.0.0:8080" # source: default
controlplane_url: "https://<redacted>@cp/" # source: env FELIX_CP_URL
`;

Deno.test("prints values with their sources and no secret", () => {
  const env = {
    FELIX_QUIC_BIND: "127.0.0.1:5000",
    FELIX_CP_URL: "https://user:pass@cp/",
    FELIX_NODE_TOKEN: "very-secret",
    FELIX_CORE_SHARDS: "2",
  };
  const yaml = "pub_queue_depth: 7\ninternal: { tls: { cert: c, key: k, ca: a } }\n";
  const text = printConfig(load(env, yaml), "9.9.9");
  assertEquals(text.slice(0, GOLDEN.length), GOLDEN);
  assertStringIncludes(
    text,
    "\npub_queue_depth: 7 # source: file pub_queue_depth (/usr/local/felix/config.yml line 1)\n",
  );
  assertStringIncludes(
    text,
    '\ninternal:\n  bind: "0.0.0.0:5001" # source: default\n' +
      '  transport: "quic" # source: default\n  tls:\n',
  );
  assertStringIncludes(text, '\n    cert: "c" # source: file ');
  assertStringIncludes(text, "\ncore_shards: 2 # source: env FELIX_CORE_SHARDS, not applied");
  assertStringIncludes(text, "\n# FELIX_NODE_TOKEN=<redacted> # source: env FELIX_NODE_TOKEN");
  assertStringIncludes(text, "\n# FELIX_DEV_FILE=<unset> # source: default");
  assertEquals(text.includes("very-secret") || text.includes("pass"), false);
});

Deno.test("the printed config loads back to the same settings", () => {
  const env = { FELIX_JWKS_FILE: '/keys: "odd" #1.json', FELIX_ACK_ON_COMMIT: "false" };
  const first = load(env, "log: { level: debug }\npub_conn_inflight_bytes: 2 MiB\n");
  const second = load({}, printConfig(first, "1"));
  assertEquals(second.settings, first.settings);
});

Deno.test("only a URL's credentials are redacted", () => {
  assertEquals(redactUrl("http://a:b@c/d@e"), "http://<redacted>@c/d@e");
  assertEquals(redactUrl("http://c/d@e"), "http://c/d@e");
  assertEquals(redactUrl("http://c,https://a:b@d"), "http://c,https://<redacted>@d");
  assertEquals(redactUrl("/path"), "/path");
});

/** The generated files and their expected contents. */
const GENERATED: readonly [string, string][] = [
  ["docs/reference/configuration.md", configurationPage()],
  [
    "service/settings/broker_names.json",
    `${JSON.stringify(SETTINGS.all.flatMap(namesOf).sort(), null, 2)}\n`,
  ],
];

for (const [file, text] of GENERATED) {
  Deno.test(`${file} matches the settings tables`, () => {
    const path = new URL(`../../${file}`, import.meta.url);
    if (Deno.env.get("FELIX_REGENERATE_DOCS") === "1") Deno.writeTextFileSync(path, text);
    assertEquals(Deno.readTextFileSync(path), text, "stale: run it with FELIX_REGENERATE_DOCS=1");
  });
}

Deno.test("the reference names every setting", () => {
  const named = new Set(configurationPage().match(/\bFELIX_[A-Z0-9_]+/g));
  assertEquals(SETTINGS.all.flatMap(namesOf).filter((name) => !named.has(name)), []);
});
