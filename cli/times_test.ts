// The times of flags such as `--at` and `--since`.

import { assertEquals, assertThrows } from "@std/assert";
import { InvalidArgumentError } from "@felix/client";
import { parseTime, parseTimeOrAge, readSince } from "./times.ts";

Deno.test("a day that its month lacks is no time", () => {
  for (const text of ["2027-02-30T09:00Z", "2027-02-29T09:00+01:00", "2027-04-31", "2027/4/31"]) {
    assertEquals(parseTime(text), NaN, text);
  }
  assertEquals(parseTime("2028-02-29T23:00-05:00"), Date.UTC(2028, 2, 1, 4));
});

const NOW_MS = Date.UTC(2030, 0, 31);

Deno.test("an age counts back from now, and a time needs a zone", () => {
  const ageOf = (text: string) => NOW_MS - (parseTimeOrAge(text, NOW_MS)?.getTime() ?? NaN);
  assertEquals(["0s", "90s", "1h30m", "2d"].map(ageOf), [0, 90_000, 5_400_000, 172_800_000]);
  assertEquals(["2030-01-31T00:00+01:00", "99999d"].map(ageOf), [3_600_000, NOW_MS]);
  for (const text of ["2030-01-31", "2030-01-31T09:00", "2030-02-30T09:00Z", "2", "1.5h", "2M"]) {
    assertEquals(parseTimeOrAge(text, NOW_MS), null, text);
  }
});

Deno.test("--since takes times without a zone, but no form that would be a guess", () => {
  for (const text of ["2027-01-04", "2027-01-04 09:00", "2027.01.04", "Jan 4 2027 09:00 UTC"]) {
    assertEquals(readSince(text, NOW_MS), new Date(text));
  }
  assertEquals(readSince("0", NOW_MS), new Date(0));
  const guesses = ["2027", "4.1.2027", "Jan 4 10:00", "Jan 4 2027"];
  for (
    const text of [...guesses, "10", " 10", "-1", "1.5", "12345", "", "2 hours", "1.5h", "10 m"]
  ) {
    assertThrows(() => readSince(text, NOW_MS), InvalidArgumentError, "--since takes");
  }
});

Deno.test("a time may be written as PostgreSQL, date and git print it", () => {
  for (const text of ["09:00:00+01", "09:00:00.000+01:00", "09:00:00 +0100", "08:00:00 UTC"]) {
    const time = parseTimeOrAge(`2027-01-04 ${text}`, NOW_MS);
    assertEquals(time?.getTime(), Date.UTC(2027, 0, 4, 8), text);
  }
  assertEquals(parseTimeOrAge("2027-01-04 09:00", NOW_MS), null);
});

Deno.test("a long text is no time", () => {
  const text = `2027-01-01 09:00 (${"x".repeat(100)}) UTC`;
  assertEquals(parseTimeOrAge(text, 0), null);
  assertThrows(() => readSince(text, 0), InvalidArgumentError, "limit of 100 characters");
});
