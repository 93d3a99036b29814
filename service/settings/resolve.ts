// Resolves each setting's value and source, by precedence: command line, environment, file, default
// (spec/operations.md §2.1). Overridden values are parsed too, so that an invalid one is not hidden
// until the override is removed.

import { ConfigError } from "./config_error.ts";
import type { BindAddress } from "./kinds.ts";
import { namesOf } from "./setting.ts";
import type { KnownSettings, Setting } from "./setting.ts";
import type { FileSettings } from "./yaml_file.ts";

/** Where a value came from. */
export type Source = "flag" | "env" | "file" | "default";

/** The value of one setting. */
export interface ResolvedSetting {
  readonly setting: Setting;
  /** `null`: unset. */
  readonly value: unknown;
  readonly source: Source;
  /** The variable or file location that supplied the value; empty for a default. */
  readonly from: string;
}

/** Inputs of `resolveSettings`. */
export interface SettingSources {
  /** Raw values from the command line, by setting name. */
  readonly flags?: ReadonlyMap<string, string>;
  /** Reads a variable of the environment. */
  readonly read: (variable: string) => string | undefined;
  readonly file?: FileSettings;
}

/** Values of all settings. */
export class ResolvedSettings implements KnownSettings {
  /** Settings by name, in the order of the table. */
  readonly all: ReadonlyMap<string, ResolvedSetting>;

  constructor(all: ReadonlyMap<string, ResolvedSetting>) {
    this.all = all;
  }

  get(name: string): ResolvedSetting {
    const found = this.all.get(name);
    if (found === undefined) throw new ConfigError("unknown_key", `no setting is called ${name}`);
    return found;
  }

  /** Whether the setting was set explicitly. */
  isSet(name: string): boolean {
    return this.get(name).source !== "default";
  }

  number(name: string): number {
    return this.get(name).value as number;
  }

  boolean(name: string): boolean {
    return this.get(name).value as boolean;
  }

  /** The value of a text setting, or `null` if unset. */
  textOrNull(name: string): string | null {
    return this.get(name).value as string | null;
  }

  address(name: string): BindAddress {
    return this.get(name).value as BindAddress;
  }

  /** The value of an address setting, or `null` if unset. */
  addressOrNull(name: string): BindAddress | null {
    return this.get(name).value as BindAddress | null;
  }
}

/** Resolves each setting's value. @throws {ConfigError} `bad_value`, `not_available` */
export function resolveSettings(
  settings: readonly Setting[],
  sources: SettingSources,
): ResolvedSettings {
  const all = new Map<string, ResolvedSetting>();
  const resolved = new ResolvedSettings(all);
  for (const setting of settings) all.set(setting.name, resolveOne(setting, sources));
  for (const { setting, ...one } of [...all.values()]) {
    const { name, atMost, derive } = setting;
    const derived = derive !== undefined && one.source === "default" ? derive(resolved) : one.value;
    const value = atMost === undefined
      ? derived
      : Math.min(derived as number, resolved.number(atMost));
    all.set(name, { ...one, setting, value });
    if (setting.effect !== "refused" || one.source === "default") continue;
    if (setting.harmless === value) continue;
    throw new ConfigError("not_available", `${one.from} is set, and ${setting.summary}`);
  }
  return resolved;
}

function resolveOne(setting: Setting, { flags, read, file }: SettingSources): ResolvedSetting {
  const { name, key, foreign } = setting;
  const inFile = file?.values.get(name);
  const found = [
    parse(setting, flags?.get(name), "flag", `--set ${key ?? name}`),
    ...namesOf(setting).map((variable) => parse(setting, read(variable), "env", variable)),
    parse(setting, inFile?.text, "file", inFile?.where ?? ""),
  ];
  const own = found.find((candidate) => candidate !== null);
  if (own) return own;
  const [variable = "", translate] = foreign ?? [];
  const other = translate?.(read(variable) ?? "") ?? undefined;
  return parse(setting, other, "env", variable) ??
    parse(setting, setting.derive ? undefined : setting.default ?? undefined, "default", "") ??
    { setting, value: null, source: "default", from: "" };
}

/** Parses one source's value; `null` if the source does not set it. */
function parse(
  setting: Setting,
  text: string | undefined,
  source: Source,
  from: string,
): ResolvedSetting | null {
  const trimmed = text?.trim() ?? "";
  if (trimmed === "") return null;
  const parsed = setting.kind.parse(trimmed, source === "file");
  if ("value" in parsed) {
    return parsed.value === null ? null : { setting, value: parsed.value, source, from };
  }
  const problem = setting.secret ? "has a value that cannot be used" : parsed.problem;
  throw new ConfigError("bad_value", `${from}: ${problem}`);
}
