// Peer certificates of a development cluster. Each broker has its own key, so that it cannot be
// mistaken for another broker that previously had its address.

import { ensureDevelopmentCertificates } from "@felix/transport/certificates";
import { join } from "@std/path";
import { replaceFile } from "../process/files.ts";

/**
 * Ensures that each of `nodes` has a certificate for its id, in its own subdirectory of
 * `directory`; returns the TLS settings by node.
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
