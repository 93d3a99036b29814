// Tests waiting for job results on a broker that lacks the batched request `deno.job_wait`.

import { assertEquals } from "@std/assert";
import { UnsupportedError } from "../errors/classes.ts";
import { ResultWaits, type WaitLink } from "./result_waits.ts";

Deno.test("if the broker cannot await many jobs at once, each gets its own request", async () => {
  let refusals = 0;
  const waitForOne = (_shard: number, job: object) => Promise.resolve({ jobs: [job] });
  const waitForAny = () => {
    refusals++;
    return Promise.reject(new UnsupportedError({ message: "no", operation: "", feature: "" }));
  };
  const link = {
    waitForOne,
    waitForAny,
    scope: { route: {}, group: "workers" },
  } as unknown as WaitLink;
  const [waits, { signal }] = [new ResultWaits(), new AbortController()];
  const ids = Array.from({ length: 100 }, (_, n) => `${n}`);
  for (let round = 0; round < 2; round++) {
    const entries = await Promise.all(ids.map((id) => waits.wait(link, 0, { id }, signal)));
    assertEquals([entries.map((entry) => entry?.id), refusals], [ids, 1]);
  }
});
