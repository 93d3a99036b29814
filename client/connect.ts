// The public `connect`: with options, or with those of the environment (spec/client.md §3, §17).

import { connect as connectWith } from "./client.ts";
import type { FelixClient } from "./client_types.ts";
import { ambientOptions } from "./connect_from_environment.ts";
import type { ConnectOptions, CredentialConnectOptions } from "./config/options.ts";

/**
 * Connects to Felix. Resolves once one broker was reached and accepted the token.
 *
 * Without `addresses` or `credentials`, it reads the environment (`FELIX_CREDENTIALS_FILE`, or
 * `FELIX_BROKERS` and the other variables of `configFromEnv`), and falls back to `.felix/dev.json`,
 * which `felix dev` writes, in the working directory or the nearest folder above it. Options
 * override what it finds.
 *
 * @example
 * ```ts
 * import { connect } from "@felix/client";
 *
 * await using client = await connect({
 *   addresses: "localhost:5000",
 *   tenant: "t1",
 *   token: "…",
 *   tls: { caFile: "ca.pem" },
 * });
 * await client.stream("orders").publish("hello");
 * ```
 * @throws {InvalidArgumentError} an option is invalid
 * @throws {UnsupportedError} `runtime_unsupported`: the runtime is too old, or lacks QUIC
 * @throws {AuthError} the token was refused
 * @throws {ConnectionError} no broker could be reached within the `reconnect` policy
 * @throws {TimeoutError} no broker could be reached within `timeoutMs`
 */
export async function connect(
  options: Partial<ConnectOptions> | CredentialConnectOptions = {},
): Promise<FelixClient> {
  const isAmbient = typeof options === "object" && options !== null && !Array.isArray(options) &&
    options.addresses === undefined && !("credentials" in options);
  return await connectWith(isAmbient ? ambientOptions(options) : options as ConnectOptions);
}
