// One `job.patched` call (spec/jobs.md §8). Rule: a job has passed the call's place if an earlier
// run has made a call that this run has not made by then. The answer is stored as a step.

import { refuse } from "../../internal/arguments.ts";
import { fromUtf8, toBytes } from "../../internal/bytes.ts";
import type { StepEntry } from "../step_format.ts";
import type { Call } from "./call_order.ts";
import type { HandlerRun } from "./handler_run.ts";

const OPERATION = "job.patched";
/** The kinds of entry that show that a call was made. A value may arrive before its call. */
const MADE: readonly StepEntry["kind"][] = ["step", "sleep", "wait", "planned", "failed"];

export function runPatched(run: HandlerRun, name: string): Promise<boolean> {
  const { store, order } = run;
  return run.call<boolean>(name, "step", async (call) => {
    const stored = store.first(name, "step");
    if (stored !== undefined) {
      const answer = fromUtf8(stored.data!);
      const isAnswer = answer === "true" || answer === "false";
      refuse(isAnswer ? null : `"${name}" was a step before: choose another name`, OPERATION);
      await order.finish(call, stored.position, undefined);
      return { value: answer === "true" };
    }
    // Another branch of the handler may still make stored calls.
    await order.afterReplay(call);
    const value = !hasPassed(run, call);
    store.reserve(name, "step");
    // The queue's codec may have no encoding for a boolean.
    const entry = store.note({ kind: "step", name, data: toBytes(`${value}`, OPERATION) });
    await order.finish(call, entry.position, store.commit());
    return { value };
  });
}

function hasPassed({ store, failures }: HandlerRun, call: Call): boolean {
  // The calls inside any other step are not made again once that step has its result.
  const around = new Set<string | undefined>([undefined]);
  for (let step = call.outer; step !== undefined; step = step.outer) around.add(step.name);
  const entryOf = (name: string) => store.entriesOf(name).find(({ kind }) => MADE.includes(kind));
  const isMissed = (name: string, within: string | undefined): boolean => {
    if (failures.wasCalled(name)) return false;
    // A step that has not finished has no entry, so only the calls inside it show that it began.
    return around.has(within) || isMissed(within!, entryOf(within!)?.within);
  };
  return [...store.names].some((name) => {
    const entry = entryOf(name);
    return entry !== undefined && isMissed(name, entry.within);
  });
}
