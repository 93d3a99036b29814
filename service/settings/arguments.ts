// Parses a server's command line, which takes flags but no positional arguments.

import { parseArgs } from "node:util";
import type { ParseArgsOptionsConfig } from "node:util";
import { ConfigError } from "./config_error.ts";

/** The values of the flags in `args`. @throws {ConfigError} `bad_argument` */
export function readArguments<const Options extends ParseArgsOptionsConfig>(
  args: readonly string[],
  options: Options,
) {
  try {
    const { values } = parseArgs({ args: [...args], options });
    const empty = Object.entries(values).find(([, value]) => [value].flat().includes(""));
    if (empty !== undefined) throw new TypeError(`Option '--${empty[0]}' is empty`);
    return values;
  } catch (cause) {
    // Keep only the first sentence of the parser's error; the rest is advice about arguments that
    // begin with a dash.
    const [why] = (cause as Error).message.split(/\.\s|\n/);
    throw new ConfigError("bad_argument", `${why}; see --help`, { cause });
  }
}
