// Parses the broker's command line (spec/operations.md §7), without side effects.

import { ConfigError, readArguments } from "@felix/service";
import { SETTINGS } from "./table.ts";

export type Mode = "run" | "print" | "check" | "help" | "version";

export interface Arguments {
  readonly mode: Mode;
  /** `--config`; `null`: not given. */
  readonly configPath: string | null;
  /** `--set` values by setting name; the last one of a setting wins. */
  readonly sets: ReadonlyMap<string, string>;
}

export const USAGE = `felix-broker: serves streams, queues and caches over QUIC, TCP and WebSocket

Usage: felix-broker [options]

  --config PATH     YAML settings (default: $FELIX_BROKER_CONFIG, then
                    /usr/local/felix/config.yml if present)
  --set KEY=VALUE   one setting, by YAML key or variable name; may be repeated
  --print-config    print the effective settings with their sources, and exit
  --check           check the settings and the files they refer to, and exit
  --version         print the version, and exit
  --help            print this help, and exit

Precedence: command line, environment, file, default.
docs/reference/configuration.md lists all settings.
`;

const OPTIONS = {
  "config": { type: "string" },
  "set": { type: "string", multiple: true },
  "print-config": { type: "boolean" },
  "check": { type: "boolean" },
  "version": { type: "boolean" },
  "help": { type: "boolean", short: "h" },
} as const;

/** @throws {ConfigError} `bad_argument` */
export function parseArguments(args: readonly string[]): Arguments {
  const { config = null, set = [], "print-config": print, ...asked } = readArguments(args, OPTIONS);
  const modes = ["help", "version", "check"] as const;
  return {
    mode: modes.find((mode) => asked[mode]) ?? (print ? "print" : "run"),
    configPath: config,
    sets: new Map(set.map(parseSet)),
  };
}

/** Parses a `--set` argument into a setting name and its raw value. */
function parseSet(text: string): [string, string] {
  const equals = text.indexOf("=");
  if (equals <= 0) throw new ConfigError("bad_argument", "--set needs KEY=VALUE");
  const key = text.slice(0, equals);
  const { byKey, byName } = SETTINGS;
  const setting = byKey.get(key) ?? byName.get(key);
  if (setting === undefined) {
    const known = [...byKey.keys(), ...byName.keys()];
    throw new ConfigError("unknown_key", `--set: ${SETTINGS.unknownKey(key, known)}`);
  }
  if (setting.secret) {
    throw new ConfigError("bad_argument", `--set ${key}: secrets cannot be passed as arguments`);
  }
  return [setting.name, text.slice(equals + 1)];
}
