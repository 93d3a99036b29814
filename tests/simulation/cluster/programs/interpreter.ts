// Decides whether one uninterrupted run of a program could have had a job's effects and result. It
// knows nothing of replay: it walks the program once, and follows the decisions among the effects.

import type { Effect, Run } from "./handler.ts";
import { partsOf, type Program } from "./program.ts";

/** A fault this long after a step's function has started may still find its outcome unstored. */
const UNSTORED_MS = 3000;
/** The value of a part that has not finished: it failed, or it lost a race. */
const UNFINISHED = Symbol("unfinished");

/** What the outside world did to a job. */
export interface Observed {
  readonly effects: ReadonlyMap<string, readonly Effect[]>;
  /** The answer to `send`, by the name of the wait. */
  readonly sends: ReadonlyMap<string, string>;
  readonly result: unknown;
}

/** The ways in which `observed` differs from every uninterrupted run of `root`. */
export function differences(root: Program, observed: Observed): string[] {
  const { effects, sends, result } = observed;
  const problems: string[] = [];
  const explained = new Set<string>();
  const succeeded = (name: string): boolean => {
    explained.add(name);
    return effects.get(name)?.some(({ fails }) => !fails) ?? false;
  };
  /** Follows the first of the `possible` decisions that was taken; others stay unexplained. */
  const decided = (path: string, ...possible: unknown[]) =>
    possible.map((each) => `${path}=${each}`).find((name) => effects.has(name) && succeeded(name));
  const hasFailure = (path: string): boolean =>
    [...effects].some(([name, runs]) => `${name}.`.startsWith(`${path}.`) && runs[0]!.fails);

  const run = (program: Program, path: string): unknown => {
    const parts = partsOf(program, path);
    switch (program.kind) {
      case "step":
        return succeeded(path) ? path : UNFINISHED;
      case "attempts": {
        const isOk = succeeded(path);
        const runs = effects.get(path) ?? [];
        const attempts = program.isRefused ? 1 : program.attempts;
        const decision = program.isRefused ? "refused" : "failed";
        if (runs.filter((each) => !wasInterrupted(each)).length > attempts) {
          problems.push(`${path} ran ${runs.length} times`);
        }
        if (isOk) return decided(path, "ok") ?? UNFINISHED;
        return runs.length >= attempts && decided(path, decision) || UNFINISHED;
      }
      case "again":
        return succeeded(path) && decided(path, "ok") || UNFINISHED;
      case "sleep":
      case "report":
        return null;
      case "children": {
        const names = Array.from({ length: program.count }, (_, at) => at);
        return decided(path, program.fails && names.length > 0 ? "failed" : names) ?? UNFINISHED;
      }
      case "wait": {
        const answer = sends.get(path);
        const possible = answer === "late" ? ["timeout"] : answer ? ["sent"] : ["sent", "timeout"];
        return decided(path, ...possible) ?? UNFINISHED;
      }
      case "sequence":
      case "loop": {
        const values = [];
        for (const part of parts) {
          if (values.push(run(...part)) && isOpen(values)) return UNFINISHED;
        }
        return values;
      }
      case "finally": {
        const value = run(...parts[0]!);
        const hasEnded = value !== UNFINISHED || hasFailure(path);
        return hasEnded && decided(path, "finally") ? value : UNFINISHED;
      }
      case "limited":
      case "all": {
        const values = parts.map((part) => run(...part));
        return isOpen(values) ? UNFINISHED : values;
      }
      case "race": {
        const values = parts.map((part) => run(...part));
        const winner = values.findIndex((value, at) => value !== UNFINISHED && decided(path, at));
        return winner < 0 ? UNFINISHED : [`${path}=${winner}`, values[winner]];
      }
      case "nested":
        return run(...parts[0]!);
      case "try": {
        const value = run(...parts[0]!);
        if (value !== UNFINISHED || program.recovery !== "fallback") return value;
        return hasFailure(path) && decided(path, "fallback") || UNFINISHED;
      }
    }
  };

  const [expected, actual] = [run(root, "p"), result].map((value) => JSON.stringify(value));
  if (expected !== actual) problems.push(`the result is ${actual}, not ${expected}`);
  for (const [name, runs] of effects) {
    if (!explained.has(name)) problems.push(`${name} is not on the path that the job took`);
    if (runs.filter((each) => !each.fails && !wasInterrupted(each)).length > 1) {
      problems.push(`${name} ran again although it had succeeded`);
    }
  }
  return problems;
}

function isOpen(values: readonly unknown[]): boolean {
  return values.includes(UNFINISHED);
}

/** Whether a run's worker crashed or stalled before its handler had the result. */
export function wasInterrupted({ faults, startMs, seenMs }: Run): boolean {
  const endMs = Math.min(seenMs, startMs + UNSTORED_MS);
  return faults().some((fault) => fault.endMs >= startMs && fault.startMs < endMs);
}
