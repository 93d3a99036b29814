// The control plane over TLS: certificates reload without a restart, and the bootstrap listener
// requires a client certificate.

import { assertEquals, assertMatch, assertRejects, assertStringIncludes } from "@std/assert";
import { ensureDevelopmentCertificates } from "@felix/transport";
import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { ServerProcess } from "../support/server_process.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { spawnControlPlane } from "./local_control_plane.ts";

async function start(folder: string, env: Readonly<Record<string, string>>) {
  const plane = spawnControlPlane(`${folder}/state`, {
    FELIX_SHUTDOWN_DRAIN_TIMEOUT_MS: "600000",
    ...env,
  });
  const ports = () => /"api":(\d+).*"bootstrap":(\d+)/.exec(plane.stdout) ?? plane.status;
  const found = await poll(ports, { what: "its ports" });
  const [, api, bootstrap] = Array.isArray(found) ? found : [];
  return { plane, api: `https://localhost:${api}`, bootstrap: `https://localhost:${bootstrap}` };
}

/** Fetches `url`, trusting `ca`. */
async function ask(url: string, ca: string, own: Partial<Deno.TlsCertifiedKeyPem> = {}) {
  const { cert, key } = own;
  const identity = cert === undefined || key === undefined ? {} : { cert, key };
  using client = Deno.createHttpClient({ caCerts: [ca], ...identity });
  const response = await fetch(url, { client, method: "POST", body: "{}" });
  return `${response.status} ${await response.text()}`;
}

Deno.test("the control plane reloads its certificate while serving", async () => {
  await using folder = await temporaryFolder();
  const certificatesIn = (name: string) => ensureDevelopmentCertificates(`${folder.path}/${name}`);
  const [old, next] = [await certificatesIn("old"), await certificatesIn("next")];
  const client = { cert: old.cert, key: old.key };
  const { plane, api, bootstrap } = await start(folder.path, {
    FELIX_CONTROLPLANE_TLS_CERT: old.certFile,
    FELIX_CONTROLPLANE_TLS_KEY: old.keyFile,
    FELIX_BOOTSTRAP_TLS_CERT: old.certFile,
    FELIX_BOOTSTRAP_TLS_KEY: old.keyFile,
    FELIX_BOOTSTRAP_TLS_CLIENT_CA: old.caFile,
  });
  await using _ = plane;
  const initialize = `${bootstrap}/internal/bootstrap/tenants/t1/initialize`;
  assertMatch(await ask(`${api}/v1/tenants`, old.ca), /^401 /);
  assertMatch(await ask(initialize, old.ca, client), /^401 /);
  await assertRejects(() => ask(initialize, old.ca), TypeError);
  await assertRejects(() => ask(initialize, old.ca, next), TypeError);

  // Replace only the certificate. It does not match the old key, so the old pair stays in use.
  await Deno.copyFile(next.certFile, old.certFile);
  plane.signal("SIGHUP");
  await poll(() => plane.stdout.includes("cannot be used"), { what: "a refusal" });
  assertMatch(await ask(`${api}/v1/tenants`, old.ca), /^401 /);

  await Deno.copyFile(next.keyFile, old.keyFile);
  plane.signal("SIGHUP");
  await poll(() => plane.stdout.includes('certificate reloaded","listener":"bootstrap'), {
    what: "the new certificate",
  });
  assertMatch(await ask(`${api}/v1/tenants`, next.ca), /^401 /);
  await assertRejects(() => ask(`${api}/v1/tenants`, old.ca), TypeError);
  assertMatch(await ask(initialize, next.ca, client), /^401 /);

  // An idle connection must not block shutdown.
  const { port } = new URL(api);
  using _silent = await Deno.connect({ hostname: "127.0.0.1", port: Number(port) });
  assertMatch(await ask(`${api}/v1/tenants`, next.ca), /^401 /);
  assertEquals(await plane.stop(20_000), 0);
});

Deno.test("members reload their peer certificates while serving", async () => {
  await using folder = await temporaryFolder();
  const certificatesIn = (name: string) => ensureDevelopmentCertificates(`${folder.path}/${name}`);
  const [old, next] = [await certificatesIn("old"), await certificatesIn("next")];
  const [port] = await freePorts(1);
  const member = `https://localhost:${port}/internal/raft/status`;
  const own = [`1=localhost:${port}`, "--raft-bind", `127.0.0.1:${port}`];
  await using plane = new ServerProcess({
    module: "controlplane/main.ts",
    args: ["--node-id", "1", "--cluster-id", "tls", "--initial-cluster-state", "new"]
      .concat("--data-dir", `${folder.path}/data`, "--peers", ...own),
    env: {
      FELIX_CONTROLPLANE_BIND: "127.0.0.1:0",
      FELIX_CONTROLPLANE_METRICS_BIND: "127.0.0.1:0",
      FELIX_RAFT_PEER_TOKEN: "t".repeat(32),
      FELIX_RAFT_TLS_CERT: old.certFile,
      FELIX_RAFT_TLS_KEY: old.keyFile,
      FELIX_RAFT_TLS_CA: old.caFile,
    },
  });
  await poll(() => plane.stdout.includes('"msg":"serving"'), { what: "a member that serves" });
  assertMatch(await ask(member, old.ca, old), /^40[13] /);
  await Deno.copyFile(next.certFile, old.certFile);
  await Deno.copyFile(next.keyFile, old.keyFile);
  await Deno.copyFile(next.caFile, old.caFile);
  plane.signal("SIGHUP");
  await poll(() => plane.stdout.includes('"listener":"members"'), { what: "the new certificate" });
  assertMatch(await ask(member, next.ca, next), /^40[13] /);
  await assertRejects(() => ask(member, old.ca, old), TypeError);
});

Deno.test("a control plane with an unusable certificate exits with an error", async () => {
  await using folder = await temporaryFolder();
  const file = `${folder.path}/cert.pem`;
  const env = { FELIX_CONTROLPLANE_TLS_CERT: file, FELIX_CONTROLPLANE_TLS_KEY: file };
  for (
    const [write, fault] of [
      [() => {}, "there is no file"],
      [() => Deno.writeTextFile(file, "no certificate"), "holds no PEM"],
    ] as const
  ) {
    await write();
    const { plane } = await start(folder.path, env);
    assertEquals((await plane.ended()).code, 2);
    assertStringIncludes(plane.stderr, "FELIX_CONTROLPLANE_TLS_CERT");
    assertStringIncludes(plane.stderr, fault);
  }
});
