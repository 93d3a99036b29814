// End-to-end test of credentials: a broker, a client, the admin client and the CLI work with only
// their credentials files, even across a rotation, and no secret is logged or printed.

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { connect } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { AuthError, InvalidArgumentError } from "@felix/client/errors";
import { provideCertificates } from "../support/certificates.ts";
import { done, fails, felixIn } from "../support/felix_command.ts";
import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { ServerProcess } from "../support/server_process.ts";
import { metricIn } from "../support/servers.ts";
import { LocalControlPlane } from "./local_control_plane.ts";

Deno.test("a broker and its clients need only credentials files", async () => {
  await using plane = await LocalControlPlane.start({
    FELIX_EXCHANGE_TOKEN_TTL_SECONDS: "600",
    FELIX_LOG: "debug",
  });
  const felix = felixIn(plane.directory);
  const fileOf = (name: string) => `${plane.directory}/${name}.credentials.json`;
  const { certFile, keyFile, caFile } = await provideCertificates(plane.directory);
  const secrets: string[] = [];
  let shown = "";
  const credential = async (verb: string, name: string, flags = "") => {
    shown += await done(felix, `credential ${verb} ${name} --ca-file ${caFile} ${flags}`.trim());
    secrets.push(JSON.parse(await Deno.readTextFile(fileOf(name))).secret);
  };
  await credential("create", "b1", "--node b1");
  const stale = await Deno.readTextFile(fileOf("b1"));
  await credential("rotate", "b1");
  const current = await Deno.readTextFile(fileOf("b1"));
  await Deno.writeTextFile(fileOf("b1"), stale);
  const [quic, metrics] = await freePorts(2);
  await using broker = new ServerProcess({
    module: "broker/main.ts",
    env: {
      FELIX_LOG: "debug",
      FELIX_SHUTDOWN_PREDRAIN_MS: "0",
      FELIX_NODE_ID: "b1",
      FELIX_NODE_ADVERTISE_ADDR: `127.0.0.1:${quic}`,
      FELIX_NODE_CREDENTIALS_FILE: fileOf("b1"),
      FELIX_CONTROLPLANE_URL: plane.api,
      FELIX_QUIC_BIND: `127.0.0.1:${quic}`,
      FELIX_BROKER_METRICS_BIND: `127.0.0.1:${metrics}`,
      FELIX_TLS_CERT: certFile,
      FELIX_TLS_KEY: keyFile,
    },
  });
  const logs = (text: string) =>
    poll(() => (broker.stdout + broker.stderr).includes(text), { what: text, deadlineMs: 60_000 });
  await logs("credential_refused");
  await Deno.writeTextFile(fileOf("b1"), current);
  await logs("registered with");
  const page = await (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text();
  assertEquals(metricIn(page, "felix_broker_credential_refreshes_total", 'outcome="ok"'), 1);

  await done(felix, "namespace create default");
  await credential("create", "shop", "--allow stream.manage,stream.publish:orders");
  const credentials = fileOf("shop");
  using admin = new AdminClient({ credentials });
  await admin.streams.create({ name: "orders", durable: false });
  await using client = await connect({ credentials });
  await poll(() => client.stream("orders").publish("a").then(() => true), { what: "a publish" });
  await assertRejects(() => client.stream("orders").subscribe(), AuthError);
  const token = await client.createToken({ subject: "ada", allow: ["stream.append:orders"] });
  const reach = { addresses: `127.0.0.1:${quic}`, tenant: client.tenant, tls: { caFile } };
  await using user = await connect({ ...reach, token });
  await user.stream("orders").publish("from a user");
  const more = { subject: "ada", allow: ["stream.read:orders"] };
  await assertRejects(() => client.createToken(more), Error, "does not have stream.read");
  await done(felix, `pub orders b --credentials ${credentials}`);
  await fails(felix, 4, `node list --credentials ${credentials}`);

  const old = JSON.parse(await Deno.readTextFile(credentials));
  await credential("rotate", "shop");
  await assertRejects(() => connect({ credentials: old }), AuthError, "rotated or deleted");
  await Deno.mkdir(`${plane.directory}/shop`);
  await Deno.copyFile(credentials, `${plane.directory}/shop/credentials.json`);
  assertStringIncludes(
    await done(felix, `--context ${plane.directory}/shop stream list`),
    "orders",
  );
  assertStringIncludes(await fails(felix, 2, "credential create shop --allow a:b"), "exists");
  await fails(felix, 2, `credential rotate shop --out ${fileOf("b1")}`);
  await fails(felix, 2, `credential delete shop --yes --credentials ${credentials}`);
  shown += await done(felix, "credential list") + await done(felix, "credential show shop --json");
  assertStringIncludes(shown, "stream.publish:stream:t1/default/orders");
  await done(felix, "credential delete shop --yes");
  await fails(felix, 4, `pub orders c --credentials ${credentials}`);
  const text = JSON.stringify(old);
  shown +=
    (await assertRejects(() => connect({ credentials: text }), InvalidArgumentError)).message;

  assertEquals(await broker.stop(), 0);
  shown += broker.stdout + broker.stderr + plane.logs;
  assertEquals(secrets.filter((secret) => shown.includes(secret)), []);
});
