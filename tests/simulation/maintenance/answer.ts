// What a row's program saw, in a form that two runs can compare and a report can print.

import { FelixError } from "@felix/client/errors";
import { sleep } from "../../support/poll.ts";

/** The most by which maintenance may delay an answer. */
export const LATE_MS = 5000;
export const HANGS = "hangs";

/** Names an error by what a program would test. */
export function failure(error: unknown): string {
  if (!(error instanceof FelixError)) return `fails with ${error}`;
  return `fails with ${error.name} ${error.code} ${error.brokerCode ?? ""}`.trim();
}

export function isFailure(answer: string): boolean {
  return answer === HANGS || answer.startsWith("fails with");
}

function plain(_key: string, value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (value instanceof Uint8Array) return new TextDecoder().decode(value);
  return value instanceof Map || value instanceof Set ? [...value] : value;
}

/** The result of `run` as JSON, its `failure`, or `HANGS` if it takes longer than `limitMs`. */
export async function answerOf(run: () => unknown, limitMs: number): Promise<string> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<string>((resolve) => timer = setTimeout(resolve, limitMs, HANGS));
  const answer = Promise.try(run).then((value) => JSON.stringify(value ?? null, plain), failure);
  return await Promise.race([answer, late]).finally(() => clearTimeout(timer));
}

/** Like `poll`, but an error is not taken for "not yet". */
export async function until(isDone: () => unknown, everyMs = 50): Promise<void> {
  while (!await isDone()) await sleep(everyMs);
}
