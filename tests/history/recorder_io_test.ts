// Recorded histories can be checked directly and from a file.

import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { fileURLToPath } from "node:url";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { violationsOf } from "./checker.ts";
import type { Entry } from "./entry.ts";
import { append, log, read } from "./examples.ts";
import { Recorder } from "./recorder.ts";
import { HistoryFormatError, lineOf, parseHistory } from "./text.ts";

/** A recorder whose clock advances by one millisecond on every read. */
function newRecorder(): Recorder {
  let nowMs = 0;
  return new Recorder(() => nowMs++);
}

Deno.test("a call is recorded once, with its first outcome", () => {
  const recorder = newRecorder();
  const call = recorder.begin({ kind: "append", client: "a", object: "s", value: "v" });
  call.end("ok", { shard: 0, offset: 7 });
  call.end("unknown");
  const times = { invokedMs: 0, completedMs: 1 };
  const expected = { kind: "append", client: "a", object: "s", outcome: "ok", value: "v" } as const;
  assertEquals(recorder.history(), [{ ...expected, ...times, shard: 0, offset: 7 }]);
});

Deno.test("a call that never ended has an unknown outcome", () => {
  const recorder = newRecorder();
  recorder.begin({ kind: "append", client: "a", object: "s", value: "a" });
  for (const entry of log("a")) recorder.note(entry);
  assertEquals(recorder.history().map((entry) => "outcome" in entry && entry.outcome), [
    false,
    false,
    "unknown",
  ]);
  assertEquals(violationsOf(recorder.history()), []);
});

Deno.test("a long history is stored compressed and complete", () => {
  const recorder = newRecorder();
  const entries = Array.from({ length: 5000 }, (_, at) => append(`value ${at}`, at));
  for (const entry of entries) recorder.note(entry);
  assertEquals(recorder.history(), entries);
  const characters = [...recorder.text()].join("").length;
  assertEquals(recorder.storedBytes > 0 && recorder.storedBytes < characters / 5, true);
});

Deno.test("an invalid line is rejected with its line number", () => {
  const good = lineOf(append("a", 0));
  for (const bad of ["{", "7", '{"kind":"toString"}', good.replace('"a"', "1")]) {
    const error = assertThrows(() => parseHistory(`${good}\n${bad}\n`), HistoryFormatError);
    assertStringIncludes(error.message, "line 2 ");
  }
});

Deno.test("the check command rechecks a saved history", async () => {
  await using folder = await temporaryFolder();
  const command = fileURLToPath(new URL("check.ts", import.meta.url));
  const check = async (text: string) => {
    const path = `${folder.path}/history.jsonl`;
    await Deno.writeTextFile(path, text);
    const args = ["run", "--no-check", "--allow-read", command, path];
    const { code, stdout } = await new Deno.Command(Deno.execPath(), { args }).output();
    return { code, text: new TextDecoder().decode(stdout) };
  };
  const linesOf = (entries: Entry[]) => entries.map(lineOf).join("\n");
  const good = await check(linesOf([append("a", 0), read("a", 0, 5), ...log("a")]));
  assertStringIncludes(good.text, "append: 1 ok");
  assertStringIncludes(good.text, "0 violations");
  assertEquals(good.code, 0);
  const lost = [append("a", 0), ...log("")];
  const bad = await check(linesOf(lost));
  assertStringIncludes(bad.text, "1 violation\n");
  assertStringIncludes(bad.text, `R1, an acknowledged record is in the log: a of a`);
  for (const entry of lost) assertStringIncludes(bad.text, `\n  ${lineOf(entry)}`);
  assertEquals(bad.code, 1);
  assertEquals((await check("nothing")).code, 2);
});
