// nginx in front of brokers, configured as docs/browser.md and docs/http.md say.

import { ensureDevelopmentCertificates } from "@felix/transport/certificates";
import { freePorts } from "../support/free_ports.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";

const ONE_PROCESS = "master_process off; events {}";

/**
 * Starts nginx with the documented `location` once per broker, by default at `/PORT`. With
 * `isForManyUsers` it uses the documented workers and limits instead of a single process.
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
  return await launch(folder, isForManyUsers ? limits! : ONE_PROCESS, "", locations.join(""));
}

/** Starts nginx as the load balancer of docs/http.md. */
export async function startBalancer(folder: string, brokers: readonly string[], caFile: string) {
  const page = await Deno.readTextFile(new URL("docs/http.md", REPOSITORY_ROOT));
  const [upstream, location] = page.matchAll(/```nginx\n([^`]+)```/g).map((block) => block[1]!);
  return await launch(
    folder,
    ONE_PROCESS,
    upstream!.replace(/broker-(\d):5000/g, (_, number) => brokers[number - 1]!),
    location!.replace("/etc/felix/ca.pem", caFile),
  );
}

async function launch(folder: string, main: string, http: string, server: string) {
  const { caFile, certFile, keyFile } = await ensureDevelopmentCertificates(folder, ["localhost"]);
  const port = (await freePorts(1))[0]!;
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
  await Deno.writeTextFile(
    `${folder}/nginx.conf`,
    `daemon off; pid nginx.pid; ${main}
    http {
      access_log off; ${temporary.map((kind) => `${kind}_temp_path ${kind};`).join(" ")}
      ${http}
      server {
        listen 127.0.0.1:${port} ssl; ssl_protocols TLSv1.3;
        ssl_certificate ${certFile}; ssl_certificate_key ${keyFile};
        ${server}
      }
    }`,
  );
  const args = ["-p", folder, "-c", "nginx.conf", "-e", "stderr"];
  return { port, caFile, process: new Deno.Command("nginx", { args }).spawn() };
}
