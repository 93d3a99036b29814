// Why a queue starts no job: an operator has paused it, or a worker holds it with `wholeQueue`.
// Rule: Resume ends both, so it is offered for both.

import type { JSX } from "preact";
import { Action } from "../ui/action.tsx";
import { time } from "../ui/format.ts";
import { Badge } from "../ui/layout.tsx";
import type { Queue } from "./queue.ts";

/** What may keep a queue from delivering its jobs. */
export interface Stoppage {
  readonly paused?: boolean | undefined;
  readonly heldUntil?: Date | undefined;
}

/** Whether the queue delivers no job. */
export function isStopped({ paused = false, heldUntil }: Stoppage): boolean {
  return paused || heldUntil !== undefined;
}

/** "Paused" or "Held"; nothing for a queue that delivers jobs. */
export function StoppageBadge({ of }: { of: Stoppage }): JSX.Element | null {
  if (!isStopped(of)) return null;
  return <Badge tone="warn">{of.paused ? "Paused" : "Held"}</Badge>;
}

/** Says why the jobs of a stopped queue wait. */
export function StoppageNote({ of }: { of: Stoppage }): JSX.Element | null {
  if (!isStopped(of)) return null;
  if (of.paused) {
    return <p class="notice warn">The queue is paused. No job starts until it is resumed.</p>;
  }
  return (
    <p class="notice warn">
      A worker has put the queue on hold with{" "}
      <code>wholeQueue</code>, usually because of a provider's rate limit. No job starts until{" "}
      {time(of.heldUntil)}, unless the queue is resumed.
    </p>
  );
}

/** The button Resume for a stopped queue, and Pause for one that is not paused. */
export function PauseOrResume(
  { queue, of, onDone }: { queue: Queue; of: Stoppage; onDone: () => void },
): JSX.Element {
  const action = (label: string, verb: "pause" | "resume", effect: string) => (
    <Action
      label={label}
      needs={queue.needs.manage}
      title={`${label} ${queue.name}?`}
      effect={effect}
      command={() => queue.command("queue", verb)}
      run={async () => {
        await (await queue.handle())[verb]();
        return `${label}d ${queue.name}`;
      }}
      onDone={onDone}
    />
  );
  const resumed = of.heldUntil === undefined
    ? "Workers get jobs again."
    : "The hold ends, and workers get jobs again. A job that asked for it keeps its own delay.";
  const paused = "Workers get no more jobs. Active jobs finish, and new jobs can still be added.";
  return (
    <>
      {isStopped(of) && action("Resume", "resume", resumed)}
      {!of.paused && action("Pause", "pause", paused)}
    </>
  );
}
