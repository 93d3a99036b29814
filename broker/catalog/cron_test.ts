// When schedules tick, across both daylight-saving changes.

import { assertEquals, assertThrows } from "@std/assert";
import { GroupRefused, NEVER_MS, type TickRule } from "../core/mod.ts";
import { nextTick } from "./cron.ts";

/** The next ticks in UTC, as `MM-DDTHH:MM`. */
function ticks(cron: string, from: string, count: number, time_zone = "Europe/Berlin"): string[] {
  let ms = Date.parse(from);
  return Array.from({ length: count }, () => {
    ms = nextTick({ cron, time_zone }, ms);
    return new Date(ms).toISOString().slice(5, 16);
  });
}

Deno.test("a local time skipped by daylight saving fires once, at the end of the gap", () => {
  // On 29 March, local time jumps from 02:00 to 03:00 at 01:00 UTC.
  const expected = ["03-28T01:30", "03-29T01:00", "03-30T00:30"];
  assertEquals(ticks("30 2 * * *", "2026-03-28T00:00Z", 3), expected);
  assertEquals(ticks("30 2 * * *", "2026-03-29T01:10Z", 1), ["03-30T00:30"]);
});

Deno.test("a local time repeated by daylight saving fires once", () => {
  // On 25 October, local time goes back from 03:00 to 02:00 at 01:00 UTC.
  const expected = ["10-24T00:30", "10-25T00:30", "10-26T01:30"];
  assertEquals(ticks("30 2 * * *", "2026-10-24T00:00Z", 3), expected);
  // Compute the next tick from within the repeated hour, as a new leader might.
  assertEquals(ticks("30 2 * * *", "2026-10-25T01:10Z", 1), ["10-26T01:30"]);
});

Deno.test("an hourly pattern follows elapsed time through both daylight-saving changes", () => {
  for (const day of ["03-29", "10-25"]) {
    const expected = ["00:30", "01:00", "01:30", "02:00", "02:30"].map((at) => `${day}T${at}`);
    assertEquals(ticks("*/30 * * * *", `2026-${day}T00:00Z`, 5), expected);
  }
});

Deno.test("across daylight saving, only every-hour patterns ignore local clock time", () => {
  const rows: [string, string, string][] = [
    ["30 2,14 * * *", "03-29T01:00 03-29T12:30", "10-25T00:30 10-25T13:30"],
    ["0 2-4 * * *", "03-29T01:00 03-29T02:00", "10-25T00:00 10-25T02:00"],
    ["30 */2 * * *", "03-29T01:00 03-29T02:30", "10-25T00:30 10-25T03:30"],
    ["0 */30 2 * * *", "03-29T01:00 03-30T00:00", "10-25T00:00 10-25T00:30 10-26T01:00"],
    ["30 0-23 * * *", "03-29T00:30 03-29T01:30", "10-25T00:30 10-25T01:30"],
  ];
  for (const [cron, spring, autumn] of rows) {
    for (const [from, text] of [["03-28", spring], ["10-24", autumn]] as const) {
      const expected = text.split(" ");
      assertEquals(ticks(cron, `2026-${from}T23:45Z`, expected.length), expected, cron);
    }
  }
});

Deno.test("a cron step may follow a single value, as in 0/15", () => {
  const from = "2026-01-01T00:40Z";
  assertEquals(ticks("0/15 * * * *", from, 2, "UTC"), ["01-01T00:45", "01-01T01:00"]);
  assertEquals(ticks("5/30 1/12 * * *", from, 3, "UTC")[2], "01-01T13:05");
  assertEquals(ticks("0 0 2/10 * *", from, 2, "UTC"), ["01-02T00:00", "01-12T00:00"]);
});

Deno.test("cron patterns with seconds, a year, ? or @daily remain valid", () => {
  const from = "2026-01-01T00:40Z";
  assertEquals(ticks("0 12 * * ? *", from, 2, "UTC"), ["01-01T01:12", "01-01T02:12"]);
  assertEquals(ticks("@daily", from, 1, "UTC"), ["01-02T00:00"]);
  assertEquals(ticks(" 0 0 12 ? * MON 2026", from, 1, "UTC"), ["01-05T12:00"]);
});

Deno.test("the next tick is always in the future, also around a clock change", () => {
  const changes = [
    ["Europe/Berlin", "2026-03-29T01:00Z"],
    ["Europe/Berlin", "2026-10-25T01:00Z"],
    ["America/New_York", "2026-11-01T06:00Z"],
    ["Australia/Lord_Howe", "2026-04-04T15:00Z"],
  ] as const;
  for (const [time_zone, change] of changes) {
    for (const cron of ["30 2 * * *", "45 1 * * *", "*/20 1-3 * * *", "15 * * * *"]) {
      for (let minutes = -90; minutes <= 90; minutes += 10) {
        const afterMs = Date.parse(change) + minutes * 60_000;
        const waitMs = nextTick({ cron, time_zone }, afterMs) - afterMs;
        assertEquals(waitMs > 0 && waitMs <= 90_000_000, true, `${cron} ${change} ${minutes}`);
      }
    }
  }
});

Deno.test("an interval schedule fires at its multiples; an impossible date never fires", () => {
  assertEquals([999, 1000].map((ms) => nextTick({ every_ms: 1000 }, ms)), [1000, 2000]);
  assertEquals(nextTick({ cron: "0 0 30 2 *" }, Date.UTC(2026, 0)), NEVER_MS);
});

Deno.test("an invalid schedule is refused with the reason", () => {
  const rules: [TickRule, string][] = [
    [{}, "pattern or an interval"],
    [{ cron: "* * * * *", every_ms: 1000 }, "pattern or an interval"],
    [{ cron: "61 * * * *" }, "invalid cron pattern"],
    [{ cron: "" }, "invalid cron pattern"],
    [{ cron: "2030-01-01T00:00:00" }, "not a cron pattern"],
    [{ cron: "* * * * *", time_zone: "Europe/Atlantis" }, "unknown time zone"],
    [{ every_ms: 1 }, "the interval must be"],
    [{ every_ms: 1000, time_zone: "UTC" }, "needs a cron pattern"],
  ];
  for (const [rule, reason] of rules) assertThrows(() => nextTick(rule, 0), GroupRefused, reason);
});

Deno.test("a schedule follows the zone rules of 2026, which Deno 2.9.6 lacks", () => {
  const zones = ["America/Vancouver", "America/Edmonton", "Africa/Casablanca"];
  const found = zones.flatMap((zone) => ticks("0 9 15 1 *", "2027-01-01T00:00Z", 1, zone));
  assertEquals(found, ["01-15T16:00", "01-15T15:00", "01-15T09:00"]);
});

Deno.test("a zone may have any spelling that JavaScript accepts, and no other", () => {
  const at = (zone: string) => ticks("0 9 * * *", "2027-01-01T00:00Z", 1, zone)[0];
  const zones = ["europe/berlin", "US/Eastern", "Asia/Calcutta", "+05:30", "-0800", "Etc/GMT+5"];
  const hours = ["08:00", "14:00", "03:30", "03:30", "17:00", "14:00"];
  assertEquals(zones.map(at), hours.map((hour) => `01-01T${hour}`));
  for (const zone of Intl.supportedValuesOf("timeZone")) at(zone);
  for (const zone of ["constructor", "Europe_Berlin", ""]) {
    assertThrows(() => at(zone), GroupRefused, "unknown time zone");
  }
});
