// Whether a row that lasts has seen the same under maintenance: equal values, at times that are no
// earlier and only a little later.

import { isDeepStrictEqual } from "node:util";
import { isFailure, LATE_MS } from "./answer.ts";
import { LASTS_MS, type Time } from "./durations/row.ts";

/** The calls with which two runs begin differ by this much. */
const JITTER_MS = 250;
/** The rows that the guides allow to be later still. */
export const MARGINS = [
  {
    row: /, of a minute$/,
    lateMs: 10_000,
    page: "docs/guarantees.md",
    sentence: "a rate window of a minute or less may last ten seconds longer",
  },
  {
    // A new leader's first record may share a step with the record that the row watches.
    row: /^retentionMs/,
    lateMs: LASTS_MS / 8,
    page: "docs/streams.md",
    sentence: "The broker removes the oldest records in steps of an eighth of the limit",
  },
] as const;

/** Takes the times out of an answer. */
function split(answer: string): { readonly values: unknown; readonly times: Time[] } {
  const times: Time[] = [];
  const values = JSON.parse(answer, (_key, value) => {
    if (value?.atMs === undefined) return value;
    times.push(value);
    return "a time";
  });
  return { values, times };
}

export function isSameDuration(row: string, answer: string, control: string): boolean {
  if (isFailure(answer) || isFailure(control)) return false;
  const seen = split(answer);
  const expected = split(control);
  const lateMs = LATE_MS + (MARGINS.find((margin) => margin.row.test(row))?.lateMs ?? 0);
  return isDeepStrictEqual(seen.values, expected.values) && seen.times.every(({ atMs }, index) => {
    const undisturbed = expected.times[index]!;
    const earliestMs = undisturbed.dueMs ?? undisturbed.atMs - JITTER_MS;
    return atMs >= earliestMs && atMs <= undisturbed.atMs + lateMs;
  });
}
