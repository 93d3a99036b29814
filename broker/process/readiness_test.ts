// The `/ready` response in each state.

import { assertEquals } from "@std/assert";
import { readiness } from "./readiness.ts";

Deno.test("readiness reports why the broker is not ready", async () => {
  const cases = [
    [readiness({ ready: "ready" }), 200, "ok"],
    [readiness({ ready: "starting" }), 503, "starting"],
    [readiness({ ready: "draining" }), 503, "draining"],
    [readiness({ ready: "ready", refused: () => 0 }), 200, "ok"],
    [
      readiness({ ready: "ready", refused: () => 2 }),
      503,
      "2 shards are refused: wrong data directory",
    ],
  ] as const;
  for (const [answer, status, text] of cases) {
    assertEquals([answer.status, await answer.text()], [status, text]);
  }
});
