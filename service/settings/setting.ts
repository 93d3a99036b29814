// Setting definitions. Each setting is declared once, with its name, key, kind, default and
// description; the type of the settings object is inferred from the declarations.

import type { Kind } from "./kinds.ts";

/** Access by name to already resolved settings, for computing a derived default. */
export interface KnownSettings {
  isSet(name: string): boolean;
  number(name: string): number;
}

/** A setting's description and optional properties. */
export interface SettingDetails {
  /** Path in the YAML file, such as `tls.cert`; without one it cannot be set in the file. */
  readonly key?: string | null;
  /** One sentence for the documentation. */
  readonly summary: string;
  /** Aliases that take precedence over the setting's own name. */
  readonly preferredAliases?: readonly string[];
  /** Aliases looked up after the setting's own name. */
  readonly aliases?: readonly string[];
  /** Another program's variable to fall back on, and how to translate its value. */
  readonly foreign?: readonly [name: string, translate: (text: string) => string | null];
  /** Default computed from other settings; `default` then only documents it. */
  readonly derive?: (settings: KnownSettings) => unknown;
  /** Name of a setting whose value caps this one. */
  readonly atMost?: string;
  /** Whether the value must never be printed. */
  readonly secret?: boolean;
  /**
   * Why the setting has no effect. `accepted`: the runtime has no such option. `absent`: the
   * feature is not in this build. `refused`: setting it fails startup, for the reason in `summary`.
   */
  readonly effect?: "accepted" | "absent" | "refused";
  /** For a setting whose `effect` is `refused`: a value that is accepted and treated as unset. */
  readonly harmless?: unknown;
}

/** One setting. */
export interface Setting<Value = unknown> extends SettingDetails {
  /** The name of the setting's environment variable. */
  readonly name: string;
  readonly key: string | null;
  readonly kind: Kind<Value>;
  /** Default as an operator would write it; `null`: unset. */
  readonly default: string | null;
}

/** Settings by property name in the settings object; groups may be nested. */
export interface SettingGroup {
  readonly [member: string]: Setting | SettingGroup;
}

/** The type of the settings object for a `SettingGroup`: each setting replaced by its value. */
export type Values<Group> = {
  readonly [Member in keyof Group]: Group[Member] extends Setting<infer Value> ? Value
    : Values<Group[Member]>;
};

/** Declares a setting. Its value type includes `null` if it has no default. */
export function setting<Value, Default extends string | null>(
  name: string,
  kind: Kind<Value>,
  byDefault: Default,
  details: SettingDetails,
): Setting<Default extends null ? Value | null : Value> {
  return { key: null, ...details, name, kind, default: byDefault } as Setting<
    Default extends null ? Value | null : Value
  >;
}

/** The names of a setting in the order in which they are looked up. */
export function namesOf({ name, preferredAliases = [], aliases = [] }: Setting): string[] {
  return [...preferredAliases, name, ...aliases];
}

/** Flattens a group and its subgroups, in declaration order. */
export function settingsIn(group: SettingGroup): Setting[] {
  return Object.values(group).flatMap((entry) => isSetting(entry) ? [entry] : settingsIn(entry));
}

/** Builds the settings object for `group`: the same structure, with each setting's value. */
export function valuesOf<Group extends SettingGroup>(
  group: Group,
  resolved: { get(name: string): { readonly value: unknown } },
): Values<Group> {
  const members = Object.entries(group).map(([member, entry]) => [
    member,
    isSetting(entry) ? resolved.get(entry.name).value : valuesOf(entry, resolved),
  ]);
  return Object.fromEntries(members);
}

function isSetting(entry: Setting | SettingGroup): entry is Setting {
  return typeof entry.name === "string";
}
