// The connection file that `felix dev` writes (spec/client.md §17). It is used only for addresses
// on this machine, so an untrusted directory cannot leak a token.

import { isLocal } from "../internal/address.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import { findUpwards, readLocalFile } from "../runtime/fetch.ts";
import type { TokenProvider } from "./token_provider.ts";

/** Default path; `FELIX_DEV_FILE` overrides it. */
export const DEVELOPMENT_FILE = ".felix/dev.json";

const MEMBERS = ["broker", "tenant", "namespace", "tokenFile", "caFile"] as const;

export interface Development extends Readonly<Record<typeof MEMBERS[number], string>> {
  /** The admin API; absent if the file has none on this machine. */
  readonly admin?: { readonly urls: readonly string[]; readonly tokenFile: string };
}

/** Whether a URL points to this machine. */
export function isLocalUrl(url: string): boolean {
  return URL.canParse(url) && isLocal(new URL(url).hostname.replace(/^\[|\]$/g, ""));
}

/** Parses a development file. @throws {InvalidArgumentError} */
export function parseDevelopment(text: string, path: string = DEVELOPMENT_FILE): Development {
  let file: Partial<Record<string, unknown>> | null = null;
  try {
    file = JSON.parse(text);
  } catch {
    // An invalid file is rejected below.
  }
  if (!MEMBERS.every((name) => typeof file?.[name] === "string")) {
    const message = `${path} is not a file of \`felix dev\`: start it again`;
    throw new InvalidArgumentError({ message, operation: "configure" });
  }
  const { controlplanes: urls, operatorTokenFile: tokenFile, admin: _, ...rest } = file!;
  const hasAdmin = Array.isArray(urls) && urls.every(isLocalUrl) && typeof tokenFile === "string";
  return { ...rest as unknown as Development, ...hasAdmin && { admin: { urls, tokenFile } } };
}

/** Reads a development file; `null` if it does not exist. @throws {InvalidArgumentError} */
export function readDevelopment(path: string = findUpwards(DEVELOPMENT_FILE)): Development | null {
  try {
    return parseDevelopment(readLocalFile(path), path);
  } catch (error) {
    if ((error as { code?: unknown }).code === "ENOENT") return null;
    throw error;
  }
}

/** A provider that reads the token from its file for every request. */
export function tokenInFile(path: string): TokenProvider {
  return { token: () => Promise.resolve().then(() => readLocalFile(path).trim()) };
}
