// Where an interrupted subscription resumes (spec/client.md §7.3), for each kind of interruption.

import { assertEquals } from "@std/assert";
import { resumeStart } from "./resume_start.ts";
import type { ResumePoint } from "./resume_start.ts";

const nothing: ResumePoint = {
  next: null,
  start: "latest",
  liveOffset: null,
  movedFrom: undefined,
  receivedAny: false,
};

Deno.test("a resume starts after the last event, or at a moved shard's offset if later", () => {
  assertEquals(resumeStart({ ...nothing, next: 8n, receivedAny: true }), 8n);
  assertEquals(resumeStart({ ...nothing, next: 8n, movedFrom: 5n }), 8n);
  assertEquals(resumeStart({ ...nothing, next: 8n, movedFrom: 9n }), 9n);
});

Deno.test("if nothing was received, a resume uses the original start", () => {
  assertEquals(resumeStart({ ...nothing, start: "earliest" }), "earliest");
  assertEquals(resumeStart({ ...nothing, start: 12n }), 12n);
  assertEquals(resumeStart({ ...nothing, liveOffset: 30n }), 30n, "latest, as of the first time");
  assertEquals(resumeStart(nothing), "latest");
  assertEquals(resumeStart({ ...nothing, movedFrom: 4n }), 4n);
  assertEquals(resumeStart({ ...nothing, start: 12n, movedFrom: 4n }), 12n);
});

Deno.test("a stream without offsets resumes at its tail", () => {
  assertEquals(resumeStart({ ...nothing, start: "earliest", receivedAny: true }), "latest");
});
