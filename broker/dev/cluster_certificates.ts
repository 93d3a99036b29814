// What the brokers of a development cluster show each other. Rule: each has a key of its own, so
// that none can answer at an address that another one had before it.

import { ensureDevelopmentCertificates } from "@felix/transport/certificates";
import { join } from "@std/path";
import { replaceFile } from "../process/files.ts";

/**
 * Makes sure that each of `nodes` has a certificate for its id, in a directory of its own below
 * `directory`; answers the settings that name them, by node.
 */
export async function certifyBrokers(
  directory: string,
  nodes: readonly string[],
): Promise<ReadonlyMap<string, Readonly<Record<string, string>>>> {
  const certified = await Promise.all(
    nodes.map((node) => ensureDevelopmentCertificates(join(directory, node), [node])),
  );
  const authorities = join(directory, "authorities.pem");
  replaceFile(authorities, certified.map(({ ca }) => ca).join(""), 0o644);
  return new Map(certified.map(({ certFile, keyFile }, at) => [nodes[at]!, {
    FELIX_INTERNAL_TLS_CERT: certFile,
    FELIX_INTERNAL_TLS_KEY: keyFile,
    FELIX_INTERNAL_TLS_CA: authorities,
  }]));
}
