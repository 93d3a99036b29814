// The probe listener's responses, and that it serves no other paths.

import { assertEquals, assertRejects } from "@std/assert";
import { answerProbe, listenToProbes } from "./probes.ts";
import type { ProbeRoutes } from "./probes.ts";

const ROUTES: ProbeRoutes = {
  "/live": () => new Response("ok"),
  "/ready": () => new Response("starting", { status: 503 }),
  "/healthz": () => new Response("ok"),
  "/metrics": () => Promise.resolve("x 1\n"),
};

async function ask(path: string, method = "GET", routes = ROUTES): Promise<[number, string]> {
  const response = await answerProbe(new Request(`http://probes${path}`, { method }), routes);
  return [response.status, await response.text()];
}

Deno.test("only the probe paths are served", async () => {
  assertEquals(await ask("/live?x=1"), [200, "ok"]);
  assertEquals(await ask("/"), [404, "not found"]);
  assertEquals(await ask("/metrics/x"), [404, "not found"]);
  assertEquals(await ask("/ready", "POST"), [404, "not found"]);
});

Deno.test("a scrape that fails is an error, not a crash", async () => {
  const fails = () => Promise.reject(new Error("secret detail"));
  assertEquals(await ask("/metrics", "GET", { ...ROUTES, "/metrics": fails }), [
    500,
    "internal error",
  ]);
});

Deno.test("the probe listener starts, responds and stops", async () => {
  const listener = await listenToProbes({ hostname: "127.0.0.1", port: 0 }, ROUTES);
  const base = `http://${listener.address}`;
  assertEquals(await fetch(`${base}/ready`).then((answer) => answer.text()), "starting");
  const metrics = await fetch(`${base}/metrics`);
  const type = "text/plain; version=0.0.4; charset=utf-8";
  assertEquals([metrics.headers.get("content-type"), await metrics.text()], [type, "x 1\n"]);
  const taken = { hostname: "127.0.0.1", port: listener.port };
  await assertRejects(() => listenToProbes(taken, ROUTES), Deno.errors.AddrInUse);
  assertEquals(await listener.stop(new AbortController().signal), 0);
});
