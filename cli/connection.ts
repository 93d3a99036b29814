// Resolves a command's connection settings. In increasing precedence: this directory's development
// broker or else a context, the environment, flags. The development file applies only if every
// broker is on this machine, so an untrusted directory can neither add a trusted CA for a real
// broker nor leak a token.

import { configFromEnv } from "@felix/client";
import type { ConnectOptions, TokenProvider } from "@felix/client";
import {
  credentialOptions,
  developmentOptions,
  parseDevelopment,
  present,
} from "@felix/client/internal";
import { tokenFile } from "@felix/client/tokens";
import { usageError } from "./flags.ts";
import type { FlagValues } from "./flags.ts";

/** Sources of the settings that neither flags nor the environment supply. */
export interface Fallbacks {
  /** Text of the development file; `null` when there is none. */
  readonly development: string | null;
  readonly context: FlagValues;
}

/** Resolves the connect options. @throws {InvalidArgumentError} a required setting is missing */
export function connectionOptions(
  flags: FlagValues,
  environment: Readonly<Record<string, string | undefined>>,
  { development, context }: Fallbacks,
): ConnectOptions {
  const given = merged(
    configFromEnv({ ...environment, FELIX_DEV_FILE: undefined }),
    optionsOf(flags),
  );
  const hasCredentials = flags.has("credentials") || environment["FELIX_CREDENTIALS_FILE"];
  const local = hasCredentials ? {} : localOptions(development, given.addresses);
  const { addresses, tenant, token, ...rest } = merged(local ?? optionsOf(context), given);
  if (addresses === undefined) {
    return usageError(
      "no brokers: give --brokers, set FELIX_BROKERS or run `deno task dev` in this directory",
    );
  }
  if (tenant === undefined) return usageError("no tenant: give --tenant or set FELIX_AUTH_TENANT");
  if (token === undefined) {
    return usageError(
      "no token: give --token-file or set FELIX_AUTH_TOKEN_FILE or FELIX_AUTH_TOKEN",
    );
  }
  return { clientName: "felix", ...rest, addresses, tenant, token };
}

function merged(
  earlier: Partial<ConnectOptions>,
  later: Partial<ConnectOptions>,
): Partial<ConnectOptions> {
  return { ...earlier, ...later, tls: { ...earlier.tls, ...later.tls } };
}

/** The token from `--token` or `--token-file`. */
export function tokenOf(flags: FlagValues): string | TokenProvider | undefined {
  const file = flags.text("token-file");
  return flags.text("token") ?? (file === undefined ? undefined : tokenFile(file));
}

function optionsOf(flags: FlagValues): Partial<ConnectOptions> {
  const credentials = flags.text("credentials");
  return merged(credentials === undefined ? {} : credentialOptions(credentials), {
    ...present({
      addresses: flags.text("brokers"),
      tenant: flags.text("tenant"),
      namespace: flags.text("namespace"),
      serverName: flags.text("server-name"),
      transport: flags.text("transport"),
      token: tokenOf(flags),
    }) as Partial<ConnectOptions>,
    tls: {
      ...present({ caFile: flags.text("ca-file") }) as ConnectOptions["tls"],
      ...(flags.has("alpn") ? { offerAlpn: true } : {}),
    },
  });
}

function localOptions(
  text: string | null,
  addresses: ConnectOptions["addresses"] | undefined,
): Partial<ConnectOptions> | null {
  const options = text === null ? {} : developmentOptions(parseDevelopment(text), addresses);
  return options.addresses === undefined ? null : options;
}
