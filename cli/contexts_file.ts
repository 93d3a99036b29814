// The contexts as TOML. An unknown key is an error, because ignoring a setting could connect to the
// wrong cluster. An error never quotes the file, which holds tokens. Import this module
// dynamically, so that a command without the file does not load the parser.

import { parse, stringify, TomlError } from "smol-toml";
import { shown } from "@felix/client/internal";
import { CONTEXT_FLAGS, type Contexts } from "./contexts.ts";
import { usageError } from "./flags.ts";

/** Parses the text of the contexts file. @throws {InvalidArgumentError} */
export function readContexts(text: string): Contexts {
  const { current = null, contexts = {}, ...others } = parseToml(text);
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) refuse(`has the unknown key ${shown(unknown)}`);
  if (current !== null && typeof current !== "string") refuse("needs a name in quotes as current");
  const named = entriesOf(contexts, "contexts").map(([name, table]) => {
    const flags = entriesOf(table, `contexts.${name}`).map(([key, value]): [string, string] => {
      const path = `contexts.${name}.${shown(key)}`;
      if (!CONTEXT_FLAGS.some((flag) => flag === key)) refuse(`has the unknown key ${path}`);
      if (value === true) return [key, ""];
      return typeof value === "string" ? [key, value] : refuse(`needs text or true as ${path}`);
    });
    return [name, new Map(flags)] as const;
  });
  return { current, named: new Map(named) };
}

function refuse(problem: string): never {
  return usageError(`the contexts file ${problem}`);
}

function parseToml(text: string): Record<string, unknown> {
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    const place = `line ${error.line}, column ${error.column}`;
    return refuse(`is not valid TOML, or repeats a key or table, at ${place}`);
  }
}

function entriesOf(table: unknown, path: string): [string, unknown][] {
  const isTable = typeof table === "object" && !Array.isArray(table) && !(table instanceof Date);
  return isTable ? Object.entries({ ...table }) : refuse(`needs a table as ${path}`);
}

export function contextsText({ current, named }: Contexts): string {
  const tables = [...named].map(([name, flags]) => {
    const members = [...flags].map(([key, value]) => [key, value === "" ? true : value]);
    return [name, Object.fromEntries(members)];
  });
  return stringify({ current: current ?? undefined, contexts: Object.fromEntries(tables) });
}
