// When a schedule ticks (spec/jobs.md §3).

import { Cron } from "croner";
import { GroupRefused, NEVER_MS, type TickRule } from "../core/mod.ts";

const MIN_EVERY_MS = 100;
const MAX_EVERY_MS = 2 ** 42;
const MAX_PATTERN_LENGTH = 256;

/** The first tick after `afterMs`, or `NEVER_MS`. @throws {GroupRefused} the rule is invalid */
export function nextTick({ cron, time_zone, every_ms }: TickRule, afterMs: number): number {
  if ((cron === undefined) === (every_ms === undefined)) {
    refuse("give a cron pattern or an interval");
  }
  if (every_ms !== undefined) {
    if (time_zone !== undefined) refuse("a time zone needs a cron pattern");
    if (every_ms < MIN_EVERY_MS || every_ms > MAX_EVERY_MS) {
      refuse(`the interval must be ${MIN_EVERY_MS} to ${MAX_EVERY_MS} ms`);
    }
    return (Math.floor(afterMs / every_ms) + 1) * every_ms;
  }
  // The library would take a date, too.
  if (cron!.length > MAX_PATTERN_LENGTH || cron!.includes(":")) refuse("not a cron pattern");
  const timezone = time_zone ?? "UTC";
  if (!isZone(timezone)) refuse("unknown time zone; use an IANA name such as Europe/Berlin");
  try {
    return new Cron(cron!, { timezone }).nextRun(new Date(afterMs))?.getTime() ?? NEVER_MS;
  } catch (error) {
    refuse(`invalid cron pattern "${cron}": ${(error as Error).message.replace(/^\w+: /, "")}`);
  }
}

function isZone(timeZone: string): boolean {
  try {
    return Boolean(new Intl.DateTimeFormat("en", { timeZone }));
  } catch {
    return false;
  }
}

function refuse(message: string): never {
  throw new GroupRefused("invalid_request", "fatal", message);
}
