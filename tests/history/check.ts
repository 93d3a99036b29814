// Rechecks saved histories: `deno run -A tests/history/check.ts FILE...`. Exits with 1 on a
// violation, and with 2 if a file could not be read.

import process from "node:process";
import { print } from "../support/print.ts";
import { violationsOf } from "./checker.ts";
import { describeHistory, describeViolations } from "./report.ts";
import { HistoryFormatError, parseHistory } from "./text.ts";

/** Checks one file and returns its exit code. */
async function check(path: string): Promise<number> {
  try {
    const history = parseHistory(await Deno.readTextFile(path));
    const violations = violationsOf(history);
    print(`${path}\n${describeHistory(history)}\n${describeViolations(violations)}`);
    return violations.length === 0 ? 0 : 1;
  } catch (error) {
    if (!(error instanceof HistoryFormatError || error instanceof Deno.errors.NotFound)) {
      throw error;
    }
    print(`${path}: ${error.message}`);
    return 2;
  }
}

if (import.meta.main) {
  if (Deno.args.length === 0) print("Usage: deno run -A tests/history/check.ts FILE...");
  const codes = await Promise.all(Deno.args.map(check));
  process.exitCode = Math.max(...codes, Deno.args.length === 0 ? 2 : 0);
}
