// Locates the control plane for admin commands. In order of precedence: flags, the environment, a
// control plane started in this directory by `deno task controlplane` or `deno task dev`, a CLI
// context. An implicitly found file is used only if it points to this machine, so an untrusted
// directory cannot leak a token.

import type { AdminOptions, BootstrapAccess } from "@felix/client/admin";
import {
  adminOptionsOf,
  decodeFile,
  isLocalUrl,
  parseDevelopment,
  present,
} from "@felix/client/internal";
import { tokenFile } from "@felix/client/tokens";
import type { Call } from "../call.ts";
import { tokenOf } from "../connection.ts";
import { FlagValues, usageError } from "../flags.ts";
import type { FlagTable } from "../flags.ts";

/** Written by `deno task controlplane` once it is serving. */
export const CONTROL_PLANE_FILE = ".felix/controlplane/controlplane.json";

/** The environment variable equivalent to each flag. */
const VARIABLES = {
  controlplane: "FELIX_CONTROLPLANE_URL",
  tenant: "FELIX_AUTH_TENANT",
  namespace: "FELIX_NAMESPACE",
  token: "FELIX_AUTH_TOKEN",
  "token-file": "FELIX_AUTH_TOKEN_FILE",
  "ca-file": "FELIX_CA_FILE",
  credentials: "FELIX_CREDENTIALS_FILE",
  brokers: "FELIX_BROKERS",
  "server-name": "FELIX_SERVER_NAME",
};

/** A control plane's URLs and related file paths. */
interface Place {
  readonly urls: readonly string[];
  readonly tokenFile?: string;
  readonly caFile?: string | null;
  readonly bootstrap?: {
    readonly urls: readonly string[];
    readonly tokenFile: string;
    readonly tenant: string;
  };
}

/** Flags for the bootstrap listener. */
export const BOOTSTRAP_FLAGS: FlagTable = {
  bootstrap: { takes: "URL", summary: "address of the bootstrap listener, if it is not local" },
  "bootstrap-token-file": { takes: "FILE", summary: "file with the bootstrap token" },
};

/** Resolves the bootstrap listener's address and token. @throws {InvalidArgumentError} */
export async function bootstrapAccess(call: Call): Promise<BootstrapAccess> {
  const { flags, host } = call;
  const environment = flagsOf(host.environment);
  const local = flags.has("bootstrap") ? null : await placeIn(call, environment, false);
  const url = flags.text("bootstrap")?.split(",") ?? local?.bootstrap?.urls;
  const file = flags.text("bootstrap-token-file") ?? local?.bootstrap?.tokenFile;
  if (url === undefined || file === undefined) {
    usageError(
      "no bootstrap listener: give --bootstrap and --bootstrap-token-file or run " +
        "`deno task controlplane` in this directory",
    );
  }
  const tenant = flags.text("tenant") ?? environment.text("tenant") ?? local?.bootstrap?.tenant;
  return {
    url,
    token: decodeFile(await host.readFile(file)).trim(),
    tenant: tenant ?? usageError("name the token's tenant with --tenant"),
  };
}

/** A general flag's value: from the command line, else the environment, else the context. */
export async function setting(call: Call, flag: string): Promise<string | undefined> {
  return call.flags.text(flag) || flagsOf(call.host.environment).text(flag) ||
    (await call.context()).flags.text(flag) || undefined;
}

/**
 * Returns the credentials file for this command. If the context was not named explicitly and
 * another control plane is configured, the context and its credentials file are ignored.
 */
export async function credentialsFile(call: Call): Promise<string | undefined> {
  const environment = flagsOf(call.host.environment);
  const given = call.flags.text("credentials") ?? environment.text("credentials");
  if (given !== undefined) return given;
  const { isNamed, flags: context } = await call.context();
  const file = context.text("credentials");
  if (file === undefined || isNamed) return file;
  const isElsewhere = call.flags.has("controlplane") || environment.has("controlplane") ||
    await placeIn(call, environment, false) !== null;
  return isElsewhere ? undefined : file;
}

/** Options from a credentials file, overridden by flags and variables. */
async function credentialAccess(call: Call, credentials: string): Promise<AdminOptions> {
  const { flags, host } = call;
  const environment = flagsOf(host.environment);
  // A setting overrides the credentials file only if its source (flags, environment or context)
  // ranks at least as high as the source that named the file.
  const sources = flags.has("credentials")
    ? [flags]
    : environment.has("credentials")
    ? [flags, environment]
    : [flags, environment, (await call.context()).flags];
  const firstGiven = (flag: string) => sources.map((each) => each.text(flag)).find((text) => text);
  const url = firstGiven("controlplane");
  const caFile = firstGiven("ca-file");
  const given = present<Partial<AdminOptions>>({
    url: url && addresses(url),
    tenant: firstGiven("tenant"),
    namespace: firstGiven("namespace"),
    token: sources.map(tokenOf).find((token) => token !== undefined),
    caCerts: caFile === undefined ? undefined : [decodeFile(await host.readFile(caFile))],
  });
  return adminOptionsOf({ ...given, credentials });
}

/**
 * Resolves an admin client's options. `isOpen`: the command needs no token.
 * @throws {InvalidArgumentError} a required setting is missing
 */
export async function adminOptions(call: Call, isOpen: boolean): Promise<AdminOptions> {
  const credentials = await credentialsFile(call);
  if (credentials !== undefined) return await credentialAccess(call, credentials);
  const { flags, host } = call;
  const { isNamed, flags: context } = await call.context();
  const environment = flagsOf(host.environment);
  const firstGiven = (flag: string): string | undefined =>
    [flags, environment, context].map((each) => each.text(flag)).find((text) => text);
  const place: Place = await placeIn(call, environment, isNamed) ??
    { urls: addresses(firstGiven("controlplane")) };
  const own = place.tokenFile === undefined ? undefined : tokenFile(place.tokenFile);
  const token = tokenOf(flags) ?? own ?? tokenOf(environment) ?? tokenOf(context);
  if (token === undefined && !isOpen) {
    usageError("no token: give --token-file or set FELIX_AUTH_TOKEN_FILE or FELIX_AUTH_TOKEN");
  }
  const tenant = firstGiven("tenant");
  const namespace = firstGiven("namespace");
  const caFile = place.caFile ?? firstGiven("ca-file");
  const isSecure = place.urls.some((url) => url.startsWith("https:"));
  return {
    url: place.urls,
    // A command that obtains a token may name a token file that does not exist yet.
    token: isOpen && tenant !== undefined ? "" : token ?? "",
    ...(tenant === undefined ? {} : { tenant }),
    ...(namespace === undefined ? {} : { namespace }),
    ...(isSecure && caFile !== undefined
      ? { caCerts: [decodeFile(await host.readFile(caFile))] }
      : {}),
  };
}

function flagsOf(environment: Readonly<Record<string, string | undefined>>): FlagValues {
  const set = Object.entries(VARIABLES).flatMap(([flag, variable]): [string, string][] => {
    const value = environment[variable];
    return value ? [[flag, value]] : [];
  });
  return new FlagValues(new Map(set));
}

function addresses(text: string | undefined): readonly string[] {
  if (text !== undefined) return text.split(",").map((url) => url.trim());
  return usageError(
    "no control plane: give --controlplane, set FELIX_CONTROLPLANE_URL or run " +
      "`deno task controlplane` in this directory",
  );
}

/** Reads the control plane's location from a file; `null` if another source applies. */
async function placeIn(
  call: Call,
  environment: FlagValues,
  isNamed: boolean,
): Promise<Place | null> {
  const { flags, host } = call;
  const file = flags.text("controlplane-file");
  if (file !== undefined) {
    return readPlace(decodeFile(await host.readFile(file)), file);
  }
  if (isNamed || flags.has("controlplane") || environment.has("controlplane")) return null;
  const found = await call.textOf(CONTROL_PLANE_FILE);
  if (found !== null) {
    const place = readPlace(found, CONTROL_PLANE_FILE);
    return place.urls.every(isLocalUrl) ? place : null;
  }
  const isElsewhere = flags.has("brokers") || environment.has("brokers");
  const development = isElsewhere ? null : await call.developmentText();
  return development === null ? null : parseDevelopment(development).admin ?? null;
}

function readPlace(text: string, path: string): Place {
  try {
    const { members, tokenFile, caFile, bootstrapTokenFile, tenant } = JSON.parse(text);
    const all = (name: string): string[] =>
      members.map((member: Readonly<Record<string, unknown>>) => String(member[name]));
    const bootstrap = { urls: all("bootstrap"), tokenFile: bootstrapTokenFile, tenant };
    if (members.length > 0 && typeof tokenFile === "string") {
      return { urls: all("api"), tokenFile, caFile, bootstrap };
    }
  } catch {
    // A malformed file is reported below.
  }
  return usageError(`${path} is not what \`deno task controlplane\` writes: start it again`);
}
