// Strictly parses a server's YAML file into settings. An unknown key, a map in place of a value or
// a duplicate key fails startup, with an error that names the path and line.

import { isAlias, isMap, isScalar, isSeq, LineCounter, parseDocument } from "yaml";
import type { Document, Scalar, YAMLMap } from "yaml";
import { ConfigError } from "./config_error.ts";
import type { Setting } from "./setting.ts";
import type { SettingsTable } from "./settings_table.ts";

/** One value of the file. */
export interface FileValue {
  readonly setting: Setting;
  /** The value as it is written. */
  readonly text: string;
  /** Location for error messages, such as `tls.cert (config.yml line 3)`. */
  readonly where: string;
}

/** The settings found in the file. */
export interface FileSettings {
  /** The file's path; `null` if there is no file. */
  readonly path: string | null;
  /** Values by setting name; keys without a value are omitted. */
  readonly values: ReadonlyMap<string, FileValue>;
}

/**
 * Reads the file at `path`. `source` is the flag or variable that named it; if `null`, the file is
 * optional. `readFile` returns `null` for a missing file.
 * @throws {ConfigError} `bad_file`, `unknown_key`
 */
export function readSettingsFile(
  table: SettingsTable,
  path: string,
  source: string | null,
  readFile: (path: string) => string | null,
): FileSettings {
  let text: string | null;
  try {
    text = readFile(path);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new ConfigError("bad_file", `${path}: cannot be read: ${reason}`, { cause: error });
  }
  if (text !== null) return { path, values: parseFile(table, path, text) };
  if (source === null) return { path: null, values: new Map() };
  throw new ConfigError("bad_file", `${source}: there is no file ${path}`);
}

function parseFile(table: SettingsTable, path: string, text: string): Map<string, FileValue> {
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, uniqueKeys: true });
  const problem = document.errors[0];
  if (problem !== undefined) {
    const line = lines.linePos(problem.pos[0]).line;
    throw new ConfigError("bad_file", `${path} line ${line}: ${firstLine(problem.message)}`);
  }
  const values = new Map<string, FileValue>();
  const root = document.contents;
  if (root !== null && !(isScalar(root) && root.value === null)) {
    if (!isMap(root)) throw new ConfigError("bad_file", `${path}: must be a map of settings`);
    readMap(root, "", { document, table, path, lines, values });
  }
  return values;
}

interface Reading {
  readonly document: Document;
  readonly table: SettingsTable;
  readonly path: string;
  readonly lines: LineCounter;
  readonly values: Map<string, FileValue>;
}

function readMap(map: YAMLMap, prefix: string, reading: Reading): void {
  for (const { key, value: written } of map.items) {
    const value = resolved(written, reading);
    if (isMap(value) && value.items.length === 0) continue;
    const position = isScalar(key) || isMap(key) ? key.range?.[0] ?? 0 : 0;
    const at = `${reading.path} line ${reading.lines.linePos(position).line}`;
    if (!isScalar(key)) throw new ConfigError("bad_file", `${at}: a key must be plain text`);
    const name = prefix + String(key.value);
    const { byKey } = reading.table;
    const setting = byKey.get(name);
    if (setting === undefined) {
      const section = [...byKey.keys()].some((known) => known.startsWith(`${name}.`));
      if (!section) {
        throw new ConfigError("unknown_key", `${at}: ${reading.table.unknownKey(name)}`);
      }
      if (isMap(value)) readMap(value, `${name}.`, reading);
      else if (!isScalar(value) || value.value !== null) {
        throw new ConfigError("bad_file", `${at}: ${name} must be a section`);
      }
      continue;
    }
    if (value === null || (isScalar(value) && value.value === null)) continue;
    const items = isSeq(value) ? value.items.map((item) => resolved(item, reading)) : [value];
    const text = items.every(isScalar)
      ? items.map((item) => textOf(item, setting)).join(",")
      : null;
    if (text === null) throw new ConfigError("bad_file", `${at}: ${name} must be one value`);
    if (isSeq(value) && text !== "" && !accepts(setting, text)) {
      throw new ConfigError(
        "bad_file",
        `${at}: ${name} must be one value or a valid list (${setting.kind.takes})`,
      );
    }
    reading.values.set(setting.name, { setting, text, where: `${name} (${at})` });
  }
}

function resolved(node: unknown, { document }: Reading): unknown {
  return isAlias(node) ? node.resolve(document) : node;
}

/**
 * Returns a YAML scalar's source text, since `007` may be a name. If the setting rejects that text
 * but accepts YAML's parsed number, as for `1.8e+06`, returns that number as text.
 */
function textOf({ value, source }: Scalar, setting: Setting): string {
  if (typeof value === "string" || source === undefined) return String(value);
  return !accepts(setting, source) && accepts(setting, String(value)) ? String(value) : source;
}

function accepts({ kind }: Setting, text: string): boolean {
  return "value" in kind.parse(text, true);
}

function firstLine(text: string): string {
  return text.split("\n", 1)[0]!.replace(/ at line \d+, column \d+:?$/, "");
}
