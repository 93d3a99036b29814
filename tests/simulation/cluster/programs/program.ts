// Generated job handlers, as syntax trees. After each decision (which branch won, whether something
// failed), a program runs a step that is named after it, so the decision shows among its effects.

import fc from "fast-check";

/** What a `try` does with a failure. */
export type Recovery = "fallback" | "rethrow" | "retryAfter";

/** A part of a handler. A step's function throws the first `failures` times that it runs. */
export type Program =
  | { kind: "step"; failures: number; durationMs: number }
  /** A step with its own attempts, whose final failure is caught. `retryIf` rejects a refusal. */
  | { kind: "attempts"; failures: number; attempts: number; isRefused: boolean }
  /** A loop that calls one step until it succeeds, with a sleep in between if `pauseMs` is set. */
  | { kind: "again"; failures: number; pauseMs: number | null }
  | { kind: "sleep"; delayMs: number }
  /** Child jobs, whose failure is caught. */
  | { kind: "children"; count: number; durationMs: number; fails: boolean }
  | { kind: "wait"; timeoutMs: number; sendAfterMs: number }
  | { kind: "report" }
  | { kind: "sequence" | "all" | "race"; parts: Program[] }
  /** Like `all`, through a limiter that runs `slots` parts at a time. */
  | { kind: "limited"; slots: number; parts: Program[] }
  /** `body`, and then a step in `finally`. */
  | { kind: "finally"; body: Program }
  | { kind: "loop"; times: number; body: Program }
  /** A step whose function runs `body`. */
  | { kind: "nested"; body: Program }
  | { kind: "try"; body: Program; recovery: Recovery; isSlow: boolean };

function node(kind: string, members: Record<string, fc.Arbitrary<unknown>> = {}) {
  const record = fc.record({ kind: fc.constant(kind), ...members }, { noNullPrototype: true });
  return record as fc.Arbitrary<Program>;
}

const failures = fc.constantFrom(0, 0, 1, 1, 2);
const durationMs = fc.constantFrom(0, 0, 30, 400, 1500);
const delayMs = fc.constantFrom(0, 50, 900, 4000);
const STEP = node("step", { failures, durationMs });
const LEAF = fc.oneof(
  { weight: 6, arbitrary: STEP },
  { weight: 3, arbitrary: node("sleep", { delayMs }) },
  node("attempts", { failures, attempts: fc.constantFrom(1, 2, 3), isRefused: fc.boolean() }),
  node("again", { failures, pauseMs: fc.option(delayMs, { freq: 2 }) }),
  node("children", { count: fc.nat(2), durationMs, fails: fc.boolean() }),
  node("wait", { timeoutMs: delayMs, sendAfterMs: delayMs }),
  node("report"),
);

function programOf(depth: number): fc.Arbitrary<Program> {
  if (depth === 0) return LEAF;
  const body = programOf(depth - 1);
  const parts = fc.array(body, { minLength: 2, maxLength: 3 });
  const recovery = fc.constantFrom("fallback", "fallback", "rethrow", "retryAfter");
  return fc.oneof(
    { weight: 4, arbitrary: LEAF },
    { weight: 2, arbitrary: node("sequence", { parts }) },
    { weight: 2, arbitrary: node("all", { parts }) },
    { weight: 2, arbitrary: node("race", { parts }) },
    { weight: 3, arbitrary: node("try", { body, recovery, isSlow: fc.boolean() }) },
    { weight: 2, arbitrary: node("limited", { slots: fc.constantFrom(1, 2), parts }) },
    node("try", { body: node("finally", { body }), recovery: fc.constant("fallback") }),
    node("loop", { times: fc.constant(2), body }),
    node("nested", { body }),
  );
}

/** Generates `count` programs. Each is a sequence, so that its earlier parts are replayed. */
export function generatePrograms(seed: number, count: number): Promise<Program[]> {
  const body = programOf(2);
  // No `retryAfter` surrounds this `finally`: it would get the final failure in every run.
  const part = fc.oneof({ weight: 6, arbitrary: body }, node("finally", { body }));
  const parts = fc.array(part, { minLength: 2, maxLength: 3 });
  return fc.sample(fc.noBias(node("sequence", { parts })), { seed, numRuns: count });
}

/** Whether the worker of program number `index` sets the options of all steps. */
export function hasDefaults(index: number): boolean {
  return index % 3 === 0;
}

/** The path of the part that program number `index` reruns after it has died at its end, if any. */
export function rerunOf(program: Program, index: number): string | undefined {
  const parts = partsOf(program, "p");
  return index % 5 === 2 ? parts[Math.floor(index / 5) % parts.length]![1] : undefined;
}

/** Whether the call `name` belongs to the part at `path`. */
export function isWithin(name: string, path: string): boolean {
  return name.startsWith(path) && !/\d/.test(name[path.length] ?? "");
}

/** The direct parts of a program at `path`, each with its own path, which names its calls. */
export function partsOf(program: Program, path: string): [Program, string][] {
  const parts = "parts" in program
    ? program.parts
    : "body" in program
    ? new Array<Program>("times" in program ? program.times : 1).fill(program.body)
    : [];
  return parts.map((part, at) => [part, `${path}.${at}`]);
}

/** A program and all of its parts, with their paths. */
export function walk(program: Program, path = "p"): [Program, string][] {
  return [[program, path], ...partsOf(program, path).flatMap((part) => walk(...part))];
}
