// nginx in front of brokers, configured as docs/browser.md says.

import { ensureDevelopmentCertificates } from "@felix/transport/certificates";
import { freePorts } from "../support/free_ports.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";

/**
 * Starts nginx with the documented `location` once per broker, by default at `/PORT`.
 * `isForManyUsers`: with the documented workers and limits, not as one small process.
 */
export async function startNginx(
  folder: string,
  brokers: readonly string[],
  brokerCaFile: string,
  pathOf = (address: string) => address.split(":")[1]!,
  isForManyUsers = false,
) {
  const page = await Deno.readTextFile(new URL("docs/browser.md", REPOSITORY_ROOT));
  const [documented, limits] = page.matchAll(/```nginx\n([^`]+)```/g).map((block) => block[1]!);
  const locations = brokers.map((address) =>
    documented!.replace("/felix/broker-1", `/${pathOf(address)}`)
      .replace("https://broker-1:5000", `https://${address}`)
      .replace("proxy_ssl_name broker-1", "proxy_ssl_name localhost")
      .replace("/etc/felix/ca.pem", brokerCaFile)
  );
  const { caFile, certFile, keyFile } = await ensureDevelopmentCertificates(folder, ["localhost"]);
  const port = (await freePorts(1))[0]!;
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
  await Deno.writeTextFile(
    `${folder}/nginx.conf`,
    `daemon off; pid nginx.pid; ${isForManyUsers ? limits : "master_process off; events {}"}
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
