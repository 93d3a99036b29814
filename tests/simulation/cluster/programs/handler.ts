// Runs a generated program as a job's handler, and records every run of a step's function.

import type { HandlerJob, QueueHandle, WorkOptions } from "@felix/client";
import { JobError } from "@felix/client/errors";
import { sleep } from "../../../support/poll.ts";
import type { Period } from "../scheduler.ts";
import { partsOf, type Program } from "./program.ts";

/** The data of a child job. */
export interface Child {
  readonly name: string;
  readonly durationMs: number;
  readonly fails: boolean;
}

/** A run of a handler or of a step's function. */
export interface Run {
  /** When its worker was killed or stalled, or could not store a result. */
  readonly faults: () => readonly Period[];
  readonly startMs: number;
  /** When the handler received its result. */
  seenMs: number;
}

/** One run of a step's function. */
export interface Effect extends Run {
  readonly fails: boolean;
}

/** What happened to one job, over all runs of its handler. */
export interface Trace {
  readonly effects: Map<string, Effect[]>;
  readonly runs: Run[];
  readonly problems: string[];
  /** If set, the job dies once its program has returned, and leaves the result here. */
  readonly death?: { result?: unknown };
}

/** The error with which a job dies that is to be rerun. */
export const STUCK = "the job is stuck";

/**
 * The error classes of steps, which handlers also recognize in a replay, and the worker's options.
 * Consecutive releases swap the classes' names and order, as a minifier and an edit may.
 */
export function releaseOf(number: number, hasDefaults: boolean) {
  class Outage extends Error {
    override name = "Outage";
  }
  class Refusal extends Error {
    override name = "Refusal";
  }
  const errors = number % 2 === 0 ? [Outage, Refusal] : [Refusal, Outage];
  errors.forEach((each, at) => Object.defineProperty(each, "name", { value: "te"[at] }));
  const retries = {
    backoff: { baseMs: 300 },
    retryIf: (error: unknown) => error instanceof Outage,
  };
  const options: WorkOptions = { errors, ...hasDefaults && { steps: { attempts: 3, ...retries } } };
  return { Outage, Refusal, hasDefaults, options, retries: hasDefaults ? {} : retries };
}

/** Runs at most `slots` functions at a time, as the usual libraries do. */
function limiter(slots: number) {
  const turns: (() => void)[] = [];
  return async (run: () => Promise<unknown>): Promise<unknown> => {
    if (--slots < 0) await new Promise<void>((resume) => turns.push(resume));
    try {
      return await run();
    } finally {
      slots++;
      turns.shift()?.();
    }
  };
}

/** The data of the job for program number `index`: negative if it restarts before the program. */
export function dataOf(index: number): number {
  return index % 4 === 1 ? -index : index;
}

/** Stores a result under the name of the program's first part, which the restart must discard. */
export async function restartFirst(job: HandlerJob<number>): Promise<never> {
  await job.step("p.0", () => "stale");
  await job.sleep("before", 100);
  return await job.restart(-job.data, { delayMs: 100 });
}

export function runProgram(
  root: Program,
  job: HandlerJob<unknown>,
  children: QueueHandle<Child, string>,
  { effects, runs, problems, death }: Trace,
  { faults, mayStart }: Pick<Run, "faults"> & { mayStart(): boolean },
  { Outage, Refusal, hasDefaults, retries }: ReturnType<typeof releaseOf>,
): Promise<unknown> {
  runs.push({ faults, startMs: performance.now(), seenMs: performance.now() + 5000 });
  const step = async (
    name: string,
    failures = 0,
    durationMs = 0,
    attempts = 0,
    Thrown = Outage,
  ) => {
    const effect = async (): Promise<number> => {
      const startMs = performance.now();
      if (!mayStart()) problems.push(`a stopping worker started ${name}`);
      // A process that is killed or stalled gets no further than this.
      await sleep(0);
      const runs = effects.getOrInsert(name, []);
      const fails = runs.length < failures;
      const count = runs.push({ fails, faults, startMs, seenMs: Infinity });
      if (durationMs > 0) await sleep(durationMs);
      if (fails) throw new Thrown(name);
      return count - 1;
    };
    const at = attempts === 0
      ? await job.step(name, effect)
      : await job.step(name, effect, { attempts, ...retries });
    const runs = effects.get(name)!;
    const other = runs.findIndex(({ seenMs }, index) => index !== at && seenMs < Infinity);
    if (other >= 0) problems.push(`${name} returned the results of its runs ${other} and ${at}`);
    runs[at]!.seenMs = Math.min(runs[at]!.seenMs, performance.now());
    return name;
  };
  const caught = (error: unknown, expected: new (...all: never[]) => Error = Outage) => {
    if (!(error instanceof expected)) problems.push(`the handler caught ${error}`);
    return "failed";
  };
  const decide = (path: string, decision: unknown) => step(`${path}=${decision}`);

  /** With `isCaught`, a step has one attempt, so that the `try` around it gets its failure. */
  const run = async (program: Program, path: string, isCaught = false): Promise<unknown> => {
    const catches = program.kind === "try" && program.recovery !== "rethrow" && !hasDefaults;
    const parts = partsOf(program, path).map((part) => [...part, isCaught || catches] as const);
    switch (program.kind) {
      case "step":
        return step(path, program.failures, program.durationMs, isCaught ? 1 : 0);
      case "attempts": {
        const Thrown = program.isRefused ? Refusal : Outage;
        const outcome = step(path, program.failures, 0, program.attempts, Thrown);
        const failed = (error: unknown) => error instanceof Refusal ? "refused" : caught(error);
        return decide(path, await outcome.then(() => "ok", failed));
      }
      case "again":
        for (let tries = 0;; tries++) {
          const outcome = await step(path, program.failures, 0, hasDefaults ? 0 : 1).catch(caught);
          if (outcome === path) return decide(path, "ok");
          if (program.pauseMs !== null) await job.sleep(`${path} pause ${tries}`, program.pauseMs);
        }
      case "sleep":
        return job.sleep(path, program.delayMs).then(() => null);
      case "children": {
        const { count: length, durationMs, fails } = program;
        const items = Array.from({ length }, (_, at) => ({ name: `${at}`, durationMs, fails }));
        const results = job.children(path, children, items);
        return decide(path, await results.catch((error) => caught(error, JobError)));
      }
      case "wait":
        return decide(path, await job.waitFor(path, { timeoutMs: program.timeoutMs }) ?? "timeout");
      case "report":
        void job.log(path);
        return job.progress(path).then(() => null);
      case "sequence":
      case "loop": {
        const values = [];
        for (const part of parts) values.push(await run(...part));
        return values;
      }
      case "all":
        return Promise.all(parts.map((part) => run(...part)));
      case "limited": {
        const limit = limiter(program.slots);
        return Promise.all(parts.map((part) => limit(() => run(...part))));
      }
      case "finally":
        try {
          return await run(...parts[0]!);
        } finally {
          await decide(path, "finally");
        }
      case "race": {
        const racers = parts.map(async (part, at) => [at, await run(...part)] as const);
        const [winner, value] = await Promise.race(racers);
        return [await decide(path, winner), value];
      }
      case "nested":
        return job.step(path, () => run(...parts[0]!));
      case "try":
        try {
          return await run(...parts[0]!);
        } catch (error) {
          caught(error);
          if (hasDefaults) problems.push(`${path} caught ${error} before its last attempt`);
          if (program.isSlow) await job.log(`caught ${path}`);
          if (program.recovery === "rethrow") throw error;
          if (program.recovery === "retryAfter") await job.retryAfter(200);
          return decide(path, "fallback");
        }
    }
  };
  if (death === undefined) return run(root, "p");
  return run(root, "p").then((result) => {
    death.result = result;
    return job.step("end", () => Promise.reject(new Error(STUCK)), { attempts: 1 });
  });
}
