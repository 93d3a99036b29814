// Resource names (spec/cluster-tests.md §4.1) and call recording shared by a campaign's clients. A
// failed call is recorded with an unknown outcome unless the caller's `Classifier` classifies it as
// failed.

import type { FelixClient } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import type { Operation, Outcome } from "../../history/entry.ts";
import type { Begun, Recorder } from "../../history/recorder.ts";
import type { Random } from "../../simulation/random.ts";
import { sleep } from "../../support/poll.ts";

/** Streams used as append-only lists. */
export const LISTS = ["history-0", "history-1", "history-2"] as const;
export const QUEUE = "history-q";
export const GROUP = "g";
export const CACHE = "history-cache";
/** All streams and the cache. */
export const OBJECTS: readonly string[] = [...LISTS, QUEUE, CACHE];

/** Call timeout: longer than most failovers, but short enough to expire in a long fault. */
export const CALL_MS = 4000;

/** A workload client with its own connections. */
export interface Caller {
  readonly name: string;
  readonly client: FelixClient;
  readonly recorder: Recorder;
  readonly random: Random;
  /** Counts polls that failed and that the client library retried automatically. */
  readonly lostPolls: { count: number };
}

/** Sleeps for a random time between two calls of a client. */
export function think(random: Random): Promise<void> {
  return sleep(random.between(40, 80));
}

/** Classifies a failed call as `fail` or `unknown`. */
export type Classifier = (error: unknown) => Exclude<Outcome, "ok">;

const mayHaveHappened: Classifier = (error) => {
  if (!(error instanceof FelixError)) throw error;
  return "unknown";
};

/**
 * Runs a call and records it in the history, with the fields that `seenIn` extracts from the
 * response. Returns `null` if the call failed.
 */
export async function recorded<Name extends Operation["kind"], Answer>(
  recorder: Recorder,
  call: Begun<Name>,
  run: () => Promise<Answer>,
  seenIn: (answer: Answer) => Partial<Begun<Name>>,
  classify: Classifier = mayHaveHappened,
): Promise<{ readonly answer: Answer } | null> {
  const running = recorder.begin(call);
  let answer: Answer;
  try {
    answer = await run();
  } catch (error) {
    running.end(classify(error));
    return null;
  }
  running.end("ok", seenIn(answer));
  return { answer };
}
