// The client against real brokers that fail, restart and lose records, in virtual time.

import { assertEquals } from "@std/assert";
import { SCENARIOS } from "./scenarios.ts";

const SEED = Number(Deno.env.get("SEED") ?? 1);

Deno.test("the client in a simulated cluster", async (test) => {
  const worker = new Worker(new URL("./worker.ts", import.meta.url), { type: "module" });
  const answer = () => new Promise((resolve) => worker.onmessage = ({ data }) => resolve(data));
  await answer();
  for (const name of Object.keys(SCENARIOS)) {
    await test.step(name, async () => {
      worker.postMessage({ name, seed: SEED });
      assertEquals(await answer(), []);
    });
  }
  worker.terminate();
});
