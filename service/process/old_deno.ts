// Explains a failure that an old Deno causes (spec/operations.md). Rule: a version number alone
// refuses nothing, because a command that needs no newer API works.

import { ConfigError } from "../settings/config_error.ts";

/** The last symptom is the name that an old `node:crypto` gives to a curve. */
const SYMPTOMS = /is not (a function|a constructor|defined)|not implemented|its key is p\d+/i;

function advice(version: string): string {
  return `Deno ${version} is too old for this command: install Deno 2.9.10 or later`;
}

/** One line to print instead of `error`; `null` unless an old Deno is its cause. */
export function blameOldDeno(error: unknown): string | null {
  const version = Deno.version.deno;
  return /^(1|2\.[0-7])\./.test(version) && SYMPTOMS.test(String(error)) ? advice(version) : null;
}

/** For a server that locks a directory. @throws {ConfigError} `not_available` before Deno 2.7 */
export function requireFileLocks(): void {
  if ("tryLockSync" in Deno.FsFile.prototype) return;
  throw new ConfigError("not_available", advice(Deno.version.deno));
}
