// Reads the environment for settings. With restricted access (`--allow-env=FELIX_*`) it reads the
// known names one by one, so unknown variables go undetected.

import { KNOWN_NAMES } from "./known_names.ts";

/** Variables other than `FELIX_*` that settings use. */
const OTHER_NAMES = ["RUST_LOG"];

/** The environment, or only the known variables if access is restricted. */
export function readEnvironment(): Record<string, string> {
  try {
    return Deno.env.toObject();
  } catch (error) {
    if (!(error instanceof Deno.errors.NotCapable)) throw error;
  }
  const env: Record<string, string> = {};
  for (const name of [...KNOWN_NAMES, ...OTHER_NAMES]) {
    const value = readVariable(name);
    if (value !== undefined) env[name] = value;
  }
  return env;
}

function readVariable(name: string): string | undefined {
  try {
    return Deno.env.get(name);
  } catch {
    return undefined;
  }
}
