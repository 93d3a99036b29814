// Test helpers that load settings or capture the resulting error.

import { ConfigError } from "@felix/service";
import { assertEquals, assertInstanceOf } from "@std/assert";
import { loadConfig } from "../load.ts";
import type { LoadedConfig } from "../load.ts";

/** The inputs to load, applied on top of valid base settings unless `bare` is set. */
export interface LoadOptions {
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly yaml?: string;
  readonly bare?: boolean;
}

const BASE = { FELIX_JWKS_FILE: "/keys.json", FELIX_CATALOG_FILE: "/catalog.yml" };

/** Loads settings. @throws {ConfigError} */
export function load(options: LoadOptions = {}): LoadedConfig {
  const outcome = loadConfig({
    args: options.args ?? [],
    env: { ...(options.bare ? {} : BASE), ...options.env },
    readFile: (path) => {
      if (options.yaml === undefined) return null;
      return path === "/usr/local/felix/config.yml" || path === "/other.yml" ? options.yaml : null;
    },
  });
  if (!("settings" in outcome)) throw new Error(`no settings: ${outcome.mode}`);
  return outcome;
}

/** Loads settings that must be rejected, and returns the error. */
export function refusal(options: LoadOptions): ConfigError {
  const error = assertThrowsConfig(() => load(options));
  assertEquals(error.message.includes("\n"), false, "one line");
  return error;
}

function assertThrowsConfig(run: () => unknown): ConfigError {
  try {
    run();
  } catch (error) {
    assertInstanceOf(error, ConfigError);
    return error;
  }
  throw new Error("nothing was refused");
}
