// Connect options from a credentials file (spec/client.md §14). Explicit options override the file;
// CA certificates are combined.

import { InvalidArgumentError, TimeoutError } from "../errors/classes.ts";
import type { ConnectOptions, CredentialConnectOptions } from "./options.ts";
import { startTimeout } from "../internal/timeout.ts";
import { credentialTokens, readCredentials } from "../token/credentials.ts";
import type { CredentialsSource } from "../token/credentials.ts";
import type { TokenProvider } from "../token/token_provider.ts";
import type { CallOptions } from "../types.ts";

/** Derives connect options from a credential. @throws {InvalidArgumentError} */
export function credentialOptions(
  source: CredentialsSource,
): Partial<ConnectOptions> & { readonly tenant: string; readonly token: TokenProvider } {
  const { brokers, controlPlanes, tenant, namespace, serverName, ca } = readCredentials(source);
  return {
    tenant,
    token: credentialTokens(source, "felix-broker"),
    controlPlane: {
      url: controlPlanes,
      token: credentialTokens(source, "felix-controlplane"),
      ...(ca === undefined ? {} : { caCerts: [ca] }),
    },
    ...(brokers.length === 0 ? {} : { addresses: brokers }),
    ...(namespace === undefined ? {} : { namespace }),
    ...(serverName === undefined ? {} : { serverName }),
    ...(ca === undefined ? {} : { tls: { caCerts: [ca] } }),
  };
}

/** Builds connect options from credentials. @throws {InvalidArgumentError} */
export function withCredentials(
  { credentials, ...given }: CredentialConnectOptions,
): ConnectOptions {
  const operation = "connect";
  if ((given as Partial<ConnectOptions>).token !== undefined) {
    throw new InvalidArgumentError({ message: "pass credentials or token, not both", operation });
  }
  const own = credentialOptions(credentials);
  const { addresses = own.addresses } = given;
  if (addresses === undefined) {
    const message = "the credentials name no brokers: pass addresses, or rotate the credential";
    throw new InvalidArgumentError({ message, operation });
  }
  const caCerts = [...own.tls?.caCerts ?? [], ...given.tls?.caCerts ?? []];
  return { ...own, ...given, addresses, token: own.token, tls: { ...given.tls, caCerts } };
}

/**
 * Fetches a credential's first token, so that an unreachable control plane is not reported as a
 * rejected token.
 */
export async function firstToken(tokens: TokenProvider, given: CallOptions): Promise<void> {
  const { timeoutMs } = given;
  const late = new AbortController();
  const message = `no token for the credentials within ${timeoutMs} ms`;
  const stopTimer = timeoutMs === undefined ? null : startTimeout(
    () => late.abort(new TimeoutError(timeoutMs, { message, operation: "connect" })),
    timeoutMs,
  );
  const signal = AbortSignal.any([late.signal, given.signal ?? late.signal]);
  await tokens.token({ signal }).finally(stopTimer);
}
