// A cluster behind nginx, configured as docs/browser.md says. Its brokers advertise their own
// addresses, and the client must not dial them.

import { connect } from "@felix/client";
import { type Transport, webSocketTransport } from "@felix/transport";
import { ensureDevelopmentCertificates } from "@felix/transport/certificates";
import { assertEquals } from "@std/assert";
import { testWith } from "../deploy/program.ts";
import { startDevCluster } from "../support/dev_cluster.ts";
import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

/** Starts nginx with the documented `location` once per broker, at `/PORT`. */
async function startNginx(folder: string, brokers: readonly string[], brokerCaFile: string) {
  const page = await Deno.readTextFile(new URL("docs/browser.md", REPOSITORY_ROOT));
  const documented = /```nginx\n([^`]+)```/.exec(page)![1]!;
  const locations = brokers.map((address) =>
    documented.replace("/felix/broker-1", `/${address.split(":")[1]}`)
      .replace("https://broker-1:5000", `https://${address}`)
      .replace("proxy_ssl_name broker-1", "proxy_ssl_name localhost")
      .replace("/etc/felix/ca.pem", brokerCaFile)
  );
  const { caFile, certFile, keyFile } = await ensureDevelopmentCertificates(folder, ["localhost"]);
  const port = (await freePorts(1))[0]!;
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
  await Deno.writeTextFile(
    `${folder}/nginx.conf`,
    `daemon off; master_process off; pid nginx.pid; events {}
    http {
      access_log off; ${temporary.map((kind) => `${kind}_temp_path ${kind};`).join(" ")}
      server {
        listen 127.0.0.1:${port} ssl; ssl_protocols TLSv1.3;
        ssl_certificate ${certFile}; ssl_certificate_key ${keyFile};
        ${locations.join("")}
      }
    }`,
  );
  const args = ["-p", folder, "-c", "nginx.conf", "-e", "stderr"];
  return { port, caFile, process: new Deno.Command("nginx", { args }).spawn() };
}

testWith("nginx", "a client reaches every broker of a cluster through nginx", async () => {
  await using folder = await temporaryFolder();
  const { launcher, dev } = await startDevCluster(`${folder.path}/state`, "--memory");
  await using _launcher = launcher;
  const brokers = dev.broker.split(",");
  const nginx = await startNginx(`${folder.path}/nginx`, brokers, dev.caFile);
  await using _nginx = nginx.process;
  const dialled = new Set<string>();
  const transport: Transport = {
    ...webSocketTransport,
    connect(options) {
      dialled.add(`wss://${options.hostname}:${options.port}${options.webSocket?.path}`);
      return webSocketTransport.connect(options);
    },
  };
  const urls = brokers.map((address) => `wss://localhost:${nginx.port}/${address.split(":")[1]}`);
  const token = (await Deno.readTextFile(dev.tokenFile)).trim();
  await using client = await connect({
    addresses: urls[0]!,
    webSocketUrl: ({ port }) => `wss://localhost:${nginx.port}/${port}`,
    tenant: dev.tenant,
    token,
    tls: { caFile: nginx.caFile },
    transport,
  });
  const wide = client.stream("wide");
  await using subscription = await wide.subscribeSharded();
  const keys = Array.from({ length: 40 }, (_, index) => `key-${index}`);
  await Promise.all(keys.map((key) => wide.publish(key, { key })));
  const received = new Set<string>();
  for await (const item of subscription) {
    if (item.type === "event") received.add(item.event.text());
    if (received.size === keys.length) break;
  }
  await poll(() => dialled.size >= urls.length, { what: "a connection to each broker" });
  assertEquals([...dialled].sort(), urls.sort());
  await client.close();

  // Without a proxy, the URLs of the development file need no CA.
  assertEquals(dev.webSocket, brokers.map((address) => `ws://${address}`).join(","));
  await (await connect({ addresses: dev.webSocket, tenant: dev.tenant, token })).close();
  assertEquals(await launcher.stop(), 0);
});
