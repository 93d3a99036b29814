// Where `new AdminClient()` without options finds the control plane: the environment, else the
// development broker of this directory (spec/client.md §18).

import { readDevelopment, tokenInFile } from "../token/development_file.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import { readLocalFile } from "../runtime/fetch.ts";
import type { TokenProvider } from "../token/token_provider.ts";

type Environment = Readonly<Record<string, string | undefined>>;

/** Admin client options as read from the environment. */
type Ambient =
  & { readonly tenant?: string; readonly namespace?: string; readonly caCerts?: string[] }
  & (
    | { readonly credentials: string }
    | { readonly url: readonly string[]; readonly token: string | TokenProvider }
  );

/**
 * Reads the options from the environment.
 * @throws {InvalidArgumentError} no control plane is set
 */
export function ambientAdminOptions(
  env: Environment = (globalThis as { process?: { env: Environment } }).process?.env ?? {},
): Ambient {
  const { FELIX_AUTH_TENANT: tenant, FELIX_NAMESPACE: namespace, FELIX_CA_FILE: caFile } = env;
  const { FELIX_CREDENTIALS_FILE: credentials, FELIX_CONTROLPLANE_URL: urls } = env;
  const given = {
    ...tenant && { tenant },
    ...namespace && { namespace },
    ...caFile && { caCerts: [readLocalFile(caFile)] },
    ...urls && { url: urls.split(",").map((url) => url.trim()) },
  };
  if (credentials) return { ...given, credentials };
  if (given.url) {
    const { FELIX_AUTH_TOKEN: token, FELIX_AUTH_TOKEN_FILE: file } = env;
    return { ...given, url: given.url, token: token || (file ? tokenInFile(file) : "") };
  }
  // Ignore the development broker if brokers are configured explicitly.
  const admin = env["FELIX_BROKERS"]
    ? undefined
    : readDevelopment(env["FELIX_DEV_FILE"] || undefined)?.admin;
  if (admin) return { ...given, url: admin.urls, token: tokenInFile(admin.tokenFile) };
  const message = "no control plane: set FELIX_CREDENTIALS_FILE or FELIX_CONTROLPLANE_URL, " +
    "or run `felix dev` in this directory";
  throw new InvalidArgumentError({ message, operation: "admin" });
}
