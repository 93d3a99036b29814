// A broker renews its own token with a refresh token, even after a downtime longer than the token's
// lifetime. No secret of either process reaches a log.

import { assert, assertEquals, assertNotEquals, assertStringIncludes } from "@std/assert";
import { provideCertificates } from "../support/certificates.ts";
import { done, felixIn } from "../support/felix_command.ts";
import { freePorts } from "../support/free_ports.ts";
import { metricIn } from "../support/servers.ts";
import { poll } from "../support/poll.ts";
import { ServerProcess } from "../support/server_process.ts";
import { LocalControlPlane } from "./local_control_plane.ts";

const LIFE_SECONDS = 3;

Deno.test("a broker renews its own token and logs no secrets", async () => {
  await using plane = await LocalControlPlane.start({
    FELIX_EXCHANGE_TOKEN_TTL_SECONDS: String(LIFE_SECONDS),
    FELIX_LOG: "debug",
  });
  const save = "--audience felix-controlplane --save node.token";
  await done(felixIn(plane.directory), `dev-token operator ${save}`);
  const file = `${plane.directory}/node.token`;
  const secrets = new Set([(await plane.bootstrap()).token]);
  const remember = async () => {
    const [token, refresh] = await Promise.all([
      Deno.readTextFile(file),
      Deno.readTextFile(`${file}.refresh`),
    ]);
    for (const secret of [token.trim(), ...refresh.trim().split(".")]) secrets.add(secret);
    return refresh;
  };
  const first = await remember();
  const { certFile, keyFile } = await provideCertificates(plane.directory);
  const [quic, metrics] = await freePorts(2);
  const start = () =>
    new ServerProcess({
      module: "broker/main.ts",
      env: {
        FELIX_LOG: "trace",
        FELIX_SHUTDOWN_PREDRAIN_MS: "0",
        FELIX_NODE_ID: "b1",
        FELIX_NODE_ADVERTISE_ADDR: `127.0.0.1:${quic}`,
        FELIX_NODE_TOKEN_FILE: file,
        FELIX_NODE_REFRESH_TOKEN_FILE: `${file}.refresh`,
        FELIX_CONTROLPLANE_URL: plane.api,
        FELIX_QUIC_BIND: `127.0.0.1:${quic}`,
        FELIX_BROKER_METRICS_BIND: `127.0.0.1:${metrics}`,
        FELIX_TLS_CERT: certFile,
        FELIX_TLS_KEY: keyFile,
      },
    });
  const renewals = async () => {
    const text = await (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text();
    assert(metricIn(text, "felix_broker_credential_expires_in_seconds") <= LIFE_SECONDS);
    await remember();
    return metricIn(text, "felix_broker_credential_refreshes_total", 'outcome="ok"');
  };
  let logs = "";
  // The second broker process starts with an expired token.
  for (const least of [2, 1]) {
    await using broker = start();
    const isRenewed = async () => await renewals() >= least && broker.stdout.includes("registered");
    await poll(isRenewed, { what: `${least} renewals`, deadlineMs: 60_000 });
    assertEquals(await broker.stop(), 0);
    logs += broker.stdout + broker.stderr;
  }
  assertNotEquals(await remember(), first);
  logs += plane.logs;
  for (const part of ["token.refresh", "token.dev", "broker stopped"]) {
    assertStringIncludes(logs, part);
  }
  assertEquals([...secrets].filter((secret) => logs.includes(secret)), []);
});
