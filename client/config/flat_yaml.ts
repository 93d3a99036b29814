// Reads a client's configuration file: YAML with one level of keys and values. Rule: an error names
// a line or a key, and never quotes the file, which may hold a secret.

import { InvalidArgumentError } from "../errors/classes.ts";
import { yamlLibrary } from "../runtime/libraries.ts";
import { shown } from "./shown.ts";

function refuse(problem: string): never {
  const message = `configuration file: ${problem}`;
  throw new InvalidArgumentError({ message, operation: "configure" });
}

function documentsOf(text: string): unknown[] {
  // With this schema every value stays text, as it is written.
  const { loadAll, FAILSAFE_SCHEMA: schema } = yamlLibrary();
  try {
    return loadAll(text, { schema });
  } catch (error) {
    const marked = ((error as { mark?: { line: number } }).mark?.line ?? 0) + 1;
    // The parser notices a mistake in the last line only at the end of the file.
    const line = Math.min(marked, text.trimEnd().split("\n").length);
    return refuse(`line ${line} is not valid YAML, or repeats a key`);
  }
}

/**
 * Reads a flat file of keys and values.
 * @throws {InvalidArgumentError} the file is not YAML, or has nested values or a duplicate key
 */
export function parseFlatYaml(text: string): Map<string, string> {
  const [document, ...others] = documentsOf(text).filter((each) => each !== "");
  if (document === undefined) return new Map();
  if (typeof document !== "object" || Array.isArray(document) || others.length > 0) {
    refuse("it must be one list of `key: value` lines, with a space after each colon");
  }
  const entries = Object.entries({ ...document });
  const nested = entries.find(([, value]) => typeof value !== "string");
  if (nested !== undefined) refuse(`${shown(nested[0])} must be one value`);
  return new Map(entries as [string, string][]);
}
