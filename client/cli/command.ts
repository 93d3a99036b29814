// What a sub-command is: data that parsing, help, completions and the documentation are made from,
// and a function that runs it.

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
  /** What it does, in a sentence without a full stop. */
  readonly summary: string;
  /** Flags besides the general ones. */
  readonly flags?: FlagTable;
  /** Command lines without `felix`. */
  readonly examples: readonly string[];
  /** Runs it; whatever goes wrong is thrown. */
  run(call: Call): Promise<void>;
}

/** How many arguments a command takes, from what it says of them. */
export function arity(takes: string): { least: number; most: number } {
  const words = takes.split(" ").filter((word) => word !== "");
  return {
    least: words.filter((word) => !word.startsWith("[")).length,
    most: takes.includes("...") ? Infinity : words.length,
  };
}
