// The files referenced by settings are read and checked before any port is bound.

import { ConfigError } from "@felix/service";
import { assertEquals, assertNotEquals, assertRejects, assertThrows } from "@std/assert";
import { X509Certificate } from "node:crypto";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import { loadConfig } from "../config/load.ts";
import type { BrokerSettings } from "../config/settings.ts";
import { generatedCertificates, readPeerFiles } from "./certificates.ts";
import { prepare, readCatalog } from "./prepare.ts";

const directory = Deno.makeTempDirSync();
const path = (name: string): string => `${directory}/${name}`;

const authority = await createCertificateAuthority("test");
const first = await issueCertificate(authority, { names: ["localhost"] });

Deno.test.afterAll(() => Deno.removeSync(directory, { recursive: true }));

Deno.test("a generated certificate is renewed before it expires, under the same CA", async () => {
  const exported = path("export.pem");
  let passedMs = 0;
  const read = await generatedCertificates(exported, () => Date.now() + passedMs);
  const first = await read();
  assertEquals(await read(), first);
  passedMs = 61 * 86_400_000;
  const next = await read();
  assertNotEquals(next.key, first.key);
  const root = new X509Certificate(Deno.readTextFileSync(exported));
  for (const { cert } of [first, next]) {
    const leaf = new X509Certificate(cert);
    assertEquals([leaf.checkIssued(root), leaf.checkHost("localhost")], [true, "localhost"]);
  }
  await assertRejects(() => generatedCertificates("/nowhere/at/all.pem"), ConfigError);
});

Deno.test("the peer certificate must be issued for the node id", () => {
  const tls = { cert: path("cert.pem"), key: path("key.pem"), ca: path("ca.pem") };
  Deno.writeTextFileSync(tls.cert, first.cert);
  Deno.writeTextFileSync(tls.key, first.key);
  Deno.writeTextFileSync(tls.ca, authority.cert);
  assertEquals(readPeerFiles("localhost", tls), { ...first, ca: authority.cert });
  assertThrows(() => readPeerFiles("broker-1", tls), ConfigError, "not valid for broker-1");
  assertThrows(() => readPeerFiles("localhost", { ...tls, ca: "/none" }), ConfigError, "_TLS_CA");
});

Deno.test("every file referenced by a setting is read and checked", async () => {
  const keys = path("keys.json");
  const load = (env: Record<string, string>): BrokerSettings => {
    const outcome = loadConfig({
      args: [],
      env: { FELIX_JWKS_FILE: keys, ...env },
      readFile: () => null,
    });
    if (!("settings" in outcome)) throw new Error(outcome.mode);
    return outcome.settings;
  };
  const refused = (env: Record<string, string>, part: string): Promise<ConfigError> =>
    assertRejects(() => prepare(load(env)), ConfigError, part);
  await refused({}, `there is no file ${keys}`);
  Deno.writeTextFileSync(keys, "{");
  await refused({}, "is not JSON");
  Deno.writeTextFileSync(keys, '{"keys":[]}');
  await refused({}, "no usable Ed25519 key");
  const x = "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo";
  Deno.writeTextFileSync(keys, JSON.stringify({ keys: [{ kty: "OKP", crv: "Ed25519", x }] }));
  await refused({ FELIX_CATALOG_FILE: path("none.yml") }, "FELIX_CATALOG_FILE: there is no file");
  Deno.writeTextFileSync(path("catalog.yml"), "tenant: 1");
  await refused({ FELIX_CATALOG_FILE: path("catalog.yml") }, "tenant: unknown key");
  await refused({ FELIX_DEV_INFO: "[]" }, "FELIX_DEV_INFO");
  Deno.writeTextFileSync(path("catalog.yml"), "tenants: [{ id: t1 }]");
  assertEquals((await readCatalog(path("catalog.yml"), false)).tenants, ["t1"]);
  const prepared = await prepare(load({ FELIX_CATALOG_FILE: path("catalog.yml") }));
  assertEquals(prepared.keySource, { kind: "file", path: keys });
});

Deno.test("a cluster member that has no way to renew its token does not start", async () => {
  const load = (env: Record<string, string>): BrokerSettings => {
    const member = { FELIX_NODE_ID: "b1", FELIX_NODE_ADVERTISE_ADDR: "10.0.0.1:5000" };
    const all = { FELIX_CONTROLPLANE_URL: "http://cp", ...member, ...env };
    const outcome = loadConfig({ args: [], env: all, readFile: () => null });
    if (!("settings" in outcome)) throw new Error(outcome.mode);
    return outcome.settings;
  };
  const token = "e30.eyJleHAiOjF9.AA";
  const file = path("refresh");
  const renewing = { FELIX_NODE_TOKEN: token, FELIX_NODE_REFRESH_TOKEN_FILE: file };
  const refused = (env: Record<string, string>, part: string) =>
    assertRejects(() => prepare(load(env), true), ConfigError, part);
  await refused({ FELIX_NODE_TOKEN: token }, "FELIX_NODE_TOKEN expires");
  await refused(renewing, "there is no file");
  Deno.writeTextFileSync(file, "\n");
  await refused(renewing, "is empty");
  Deno.writeTextFileSync(file, "kept\n");
  await prepare(load(renewing), true);
  assertEquals(Deno.readTextFileSync(file), "kept\n");
  // Make the replacement fail: create a directory with the name of its temporary file.
  Deno.mkdirSync(`${file}.${Deno.pid}.tmp`);
  await refused(renewing, "cannot be replaced");
  assertEquals(Deno.readTextFileSync(file), "kept\n");
});
