// Every method, duration and HTTP route has a row or a reason, and every excuse is in the guides.

import { assert, assertEquals } from "@std/assert";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { CALL_ROWS } from "./calls/caller.ts";
import { ROUTE_IDS } from "./calls/http.ts";
import { DURATION_ROWS } from "./durations/scenario.ts";
import { EXCUSES, WITHOUT_ROW } from "./excuses.ts";
import { MARGINS } from "./verdict.ts";

const PAGES = ["client", "streams", "groups", "queues", "steps", "caches", "adapters"];
const ROWS = [...CALL_ROWS, ...DURATION_ROWS].map(({ name }) => name);

const read = (path: string): string => Deno.readTextFileSync(new URL(path, REPOSITORY_ROOT));

function inReference(pattern: RegExp): string[] {
  const text = PAGES.map((page) => read(`docs/reference/${page}.md`)).join("\n");
  return [...new Set(Array.from(text.matchAll(pattern), ([, name]) => name!))];
}

const METHODS = inReference(/^### (\w+\.\w+)$/gm);
const DURATIONS = inReference(/^- `(\w+Ms)\?:/gm);
const NAMES = [...METHODS, ...DURATIONS, ...ROUTE_IDS.map((id) => `HTTP.${id}`)];

Deno.test("every method, duration and HTTP route has a row or a reason", () => {
  assert(METHODS.includes("QueueHandle.add") && DURATIONS.includes("ttlMs"));
  const named = new Set(ROWS.flatMap((row) => row.split(/[ ,]+/)));
  const reasons = Object.values(WITHOUT_ROW);
  const missing = NAMES.filter((name) => !named.has(name) && !reasons.some((re) => re.test(name)));
  assertEquals(missing, [], "Add a row in calls/ or durations/, or a reason in excuses.ts.");
});

Deno.test("rows and reasons name only what exists", () => {
  const named = ROWS.flatMap((row) => row.match(/\w+\.\w+/g) ?? []);
  assertEquals(named.filter((name) => !NAMES.includes(name)), []);
  const unused = Object.entries(WITHOUT_ROW).filter(([, re]) =>
    !NAMES.some((name) => re.test(name))
  );
  assertEquals(unused, []);
  assertEquals(EXCUSES.flatMap(({ rows = [] }) => rows).filter((row) => !ROWS.includes(row)), []);
});

Deno.test("every excused difference is stated in a guide", () => {
  for (const { page, sentence } of [...EXCUSES, ...MARGINS]) {
    assert(read(page).replace(/\s+/g, " ").includes(sentence), `${page} lacks: ${sentence}`);
  }
});
