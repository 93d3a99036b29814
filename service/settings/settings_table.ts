// All settings of one server, indexed by file key and variable name.

import { suggest } from "./suggestions.ts";
import { namesOf } from "./setting.ts";
import type { Setting } from "./setting.ts";

/** The settings of a server. */
export class SettingsTable {
  /** All settings, in the order of the documentation. */
  readonly all: readonly Setting[];
  /** Settings by their path in the YAML file. */
  readonly byKey: ReadonlyMap<string, Setting>;
  /** Settings by variable name, aliases included. */
  readonly byName: ReadonlyMap<string, Setting>;

  constructor(all: readonly Setting[]) {
    this.all = all;
    this.byKey = new Map(all.flatMap((row) => row.key === null ? [] : [[row.key, row]]));
    this.byName = new Map(all.flatMap((row) => namesOf(row).map((name) => [name, row] as const)));
  }

  /** The error message for an unknown key, with suggestions. */
  unknownKey(key: string, known: Iterable<string> = this.byKey.keys()): string {
    const close = suggest(key, known);
    const hint = close.length === 0 ? "" : `; did you mean ${close.join(" or ")}?`;
    return `unknown key ${JSON.stringify(key)}${hint}`;
  }
}
