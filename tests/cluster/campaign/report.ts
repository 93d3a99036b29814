// Formats a campaign's report, and checks that it had enough calls and faults to be conclusive
// (spec/cluster-tests.md §4.9, §4.10).

import type { Append, History, Operation } from "../../history/entry.ts";
import { groupBy } from "../../history/real_time.ts";
import { describeHistory, describeViolations } from "../../history/report.ts";
import type { Campaign } from "./campaign.ts";
import { LISTS } from "./ground.ts";
import type { FaultName } from "./faults.ts";
import { NEMESES, type Strike } from "./nemesis.ts";

/** Minimum number of acknowledged calls, by kind. */
const MIN_CALLS = { append: 50, put: 10, get: 10, settle: 10 } as const;
/** Minimum number of acknowledgements that carry an offset. */
const MIN_OFFSETS = 5;

/** Lists the minimum counts that the campaign missed; empty if it is conclusive. */
export function lackingIn(
  history: History,
  strikes: readonly Strike[],
  needed: readonly FaultName[] = [],
): string[] {
  const acked = history.filter((entry): entry is Operation =>
    "outcome" in entry && entry.outcome === "ok"
  );
  const counts = groupBy(acked, ({ kind }) => kind);
  const offsets = acked.filter((call) => call.kind === "append" && call.offset !== undefined);
  const effective = strikes.filter(({ noEffect }) => noEffect === null);
  return [
    ...Object.entries(MIN_CALLS).flatMap(([kind, min]) => {
      const count = counts.get(kind as keyof typeof MIN_CALLS)?.length ?? 0;
      return count < min ? [`${count} of ${min} acknowledged calls: ${kind}`] : [];
    }),
    ...offsets.length < MIN_OFFSETS ? [`${offsets.length} offsets in acknowledgements`] : [],
    ...effective.length === 0 ? ["no fault took effect"] : [],
    ...needed.filter((name) => !effective.some(({ fault }) => fault === name))
      .map((name) => `no ${name} took effect`),
  ];
}

/** The longest time in which a stream acknowledged nothing, in milliseconds. */
export function longestOutage(history: History): { readonly list: string; readonly ms: number } {
  const acked = history.filter((entry): entry is Append =>
    entry.kind === "append" && entry.outcome === "ok"
  );
  let longest = { list: "", ms: 0 };
  for (const [list, appends] of groupBy(acked, ({ object }) => object)) {
    if (!LISTS.some((name) => name === list)) continue;
    const times = appends.map(({ completedMs }) => completedMs).sort((a, b) => a - b);
    for (let at = 1; at < times.length; at++) {
      const ms = Math.round(times[at]! - times[at - 1]!);
      if (ms > longest.ms) longest = { list, ms };
    }
  }
  return longest;
}

/** Formats a fault as one line of the timeline. */
export function describeStrike(strike: Strike): string {
  const { fault, target, led, beganMs, healedMs, recoveryMs, noEffect } = strike;
  const leads = led.length === 0 ? "leads nothing" : `leads ${led.join(", ")}`;
  const subject = target === null ? "" : ` of ${target}, which ${leads}`;
  const effect = noEffect === null ? "" : `; no effect: ${noEffect}`;
  return `${seconds(beganMs)} ${fault}${subject}; healed after ` +
    `${seconds(healedMs - beganMs)}, recovered ${seconds(recoveryMs)} later${effect}`;
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

export function isGood(campaign: Campaign): boolean {
  const { violations, failure } = campaign;
  return failure === null && violations.length === 0 && lackingOf(campaign).length === 0;
}

const lackingOf = ({ options, history, strikes }: Campaign): string[] =>
  lackingIn(history, strikes, NEMESES[options.nemesis].needed);

/** The human-readable report. Faults are printed live, so it repeats them only on failure. */
export function describeCampaign(campaign: Campaign): string {
  const { options, strikes, history, violations, failure } = campaign;
  const calls = history.filter((entry) => "outcome" in entry).length;
  const { list, ms } = longestOutage(history);
  const lacking = failure === null ? lackingOf(campaign) : [];
  return [
    `${options.nemesis}, seed ${options.seed}: ${calls} operations, ${strikes.length} faults, ` +
    `longest outage ${seconds(ms)} of ${list}`,
    ...isGood(campaign) ? [] : [describeHistory(history), ...strikes.map(describeStrike)],
    ...lacking.map((what) => `inconclusive: ${what}`),
    ...failure === null ? [] : [`did not recover: ${failure}`],
    ...failure === null || violations.length > 0 ? [describeViolations(violations)] : [],
  ].join("\n");
}
