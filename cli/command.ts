// A subcommand: the data behind parsing, help, completions and documentation, and the function that
// runs it.

import type { Call } from "./call.ts";
import type { FlagTable } from "./flags.ts";

/** A subcommand of `felix`. */
export interface Command {
  /** The words that invoke the command, such as `group list`. */
  readonly name: string;
  /** Other names that run the same command, such as `group ls`. */
  readonly aliases?: readonly string[];
  /** Argument syntax: `STREAM` is required, `[DATA]` is optional, and `CLAIM...` is repeatable. */
  readonly takes: string;
  /** One-line description without a full stop. */
  readonly summary: string;
  /** Flags besides the general ones. */
  readonly flags?: FlagTable;
  /** Example command lines, without the leading `felix`. */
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
