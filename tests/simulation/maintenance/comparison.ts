// One part of a seed: runs its rows with and without maintenance, and names what differs.

import type { Outcome } from "../cluster/simulation.ts";
import { Simulator } from "../cluster/simulator.ts";
import { isFailure } from "./answer.ts";
import type { Difference } from "./calls/caller.ts";
import { isExcused } from "./excuses.ts";
import type { MaintenanceTask, Run } from "./runs.ts";
import { isSameDuration } from "./verdict.ts";

export interface Part extends Pick<Run, "part" | "brokers"> {
  readonly name: string;
}

/** The longest come first, so that no core is left idle at the end. */
export const PARTS: readonly Part[] = [
  { name: "calls-3", part: "calls", brokers: 3 },
  { name: "durations-3", part: "durations", brokers: 3 },
  { name: "durations-1", part: "durations", brokers: 1 },
  { name: "calls-1", part: "calls", brokers: 1 },
];

type Options = Pick<Run, "only"> & Pick<MaintenanceTask, "output">;
type Answers = Readonly<Record<string, string>>;

/**
 * Runs a task in a worker of its own. Modules keep state from earlier runs, such as the random
 * prefix of the client's lock names, with which the seed would take another course.
 */
export async function runAlone(task: MaintenanceTask): Promise<Outcome> {
  using simulator = new Simulator();
  return await simulator.run(task);
}

/** The differences that no guide excuses, and whatever else has gone wrong. */
export async function differencesOf(
  seed: number,
  { part, brokers }: Part,
  { only, output }: Options,
): Promise<readonly string[]> {
  const { violations, result } = await runAlone({ seed, run: { part, brokers, only }, output });
  if (violations.length > 0) return violations;
  let differences = result as Difference[];
  if (part === "durations") {
    // One broker gives the same answers as three, in a third of the time.
    const run = { part: "control", brokers: 1, only } as const;
    const control = await runAlone({ seed, run, output: "none" });
    if (control.violations.length > 0) return control.violations;
    const broken = Object.entries(control.result as Answers)
      .filter(([, answer]) => isFailure(answer) || answer.includes('"never"'));
    if (broken.length > 0) return broken.map(([row, answer]) => `${row}: undisturbed, ${answer}`);
    differences = compare(result as Answers, control.result as Answers);
  }
  return differences.filter((each) => !isExcused(each)).map(({ row, text }) => `${row}: ${text}`);
}

function compare(seen: Answers, control: Answers): Difference[] {
  return Object.entries(seen)
    .filter(([row, answer]) => !isSameDuration(row, answer, control[row]!))
    .map(([row, answer]) => ({ row, text: `${answer}, not ${control[row]}` }));
}
