// A subcommand: the data behind parsing, help, completions and documentation, and the function that
// runs it.

import type { Call } from "./call.ts";
import type { FlagTable } from "./flags.ts";

/** A sub-command. */
export interface Command {
  /** Its words, as `group list`. */
  readonly name: string;
  /** Other spellings of the name that run the same command, as `group ls`. */
  readonly aliases?: readonly string[];
  /** Its arguments: `STREAM`, `[DATA]` if it may be left out, `CLAIM...` if there may be more. */
  readonly takes: string;
  /** One-line description without a full stop. */
  readonly summary: string;
  /** Flags besides the general ones. */
  readonly flags?: FlagTable;
  /** Command lines without `felix`. */
  readonly examples: readonly string[];
  /** Runs the command; throws on failure. */
  run(call: Call): Promise<void>;
}

/** A command's minimum and maximum number of arguments, from its `takes`. */
export function arity(takes: string): { least: number; most: number } {
  const words = takes.split(" ").filter((word) => word !== "");
  return {
    least: words.filter((word) => !word.startsWith("[")).length,
    most: takes.includes("...") ? Infinity : words.length,
  };
}
