// Failover between control plane instances, and the cache of keys.

import { assertEquals, assertRejects } from "@std/assert";
import { MetadataCache } from "../metadata/metadata_cache.ts";
import { ControlPlane, ControlPlaneError } from "./control_plane_client.ts";
import { keyFailover } from "./key_failover.ts";

const URLS = ["http://a/", "http://b"];

/** A fake network in which each host returns an HTTP status or (`null`) a network error. */
function network(hosts: Record<string, number | null>) {
  const asked: string[] = [];
  const fetch = (input: URL | RequestInfo): Promise<Response> => {
    const { host, pathname } = new URL(String(input));
    asked.push(host + pathname);
    const status = hosts[host] ?? null;
    if (status === null) return Promise.reject(new TypeError("nobody"));
    return Promise.resolve(Response.json({ from: host }, { status }));
  };
  return { asked, fetch };
}

const options = () => ({ timeoutMs: 1000, signal: new AbortController().signal });

Deno.test("control plane: a request that one instance fails goes to the next", async () => {
  const hosts: Record<string, number | null> = { a: 503, b: 200 };
  const { asked, fetch } = network(hosts);
  const plane = new ControlPlane({ urls: URLS, token: () => "t", fetch });
  assertEquals(await plane.ask("GET", "/x", options()), { from: "b" });
  assertEquals(await plane.ask("GET", "/y", options()), { from: "b" });
  assertEquals(asked, ["a/x", "b/x", "b/y"]);
  hosts["b"] = 409;
  const refused = await assertRejects(() => plane.ask("GET", "/z", options()), ControlPlaneError);
  assertEquals([refused.status, asked.length], [409, 4]);
  hosts["b"] = null;
  const away = await assertRejects(() => plane.ask("GET", "/z", options()), ControlPlaneError);
  assertEquals([away.status, asked.slice(4)], [null, ["b/z", "a/z"]]);
});

Deno.test("token keys come from any control plane, else from a cache that expires", async () => {
  const hosts: Record<string, number | null> = { a: null, b: 200 };
  let saved: string | null = null;
  let nowMs = 0;
  const file = { read: () => saved, write: (text: string) => void (saved = text) };
  const keys = () =>
    keyFailover({
      urls: URLS,
      fetch: network(hosts).fetch,
      memory: new MetadataCache(file),
      maxAgeMs: 100,
      wallMs: () => nowMs,
    });
  const ask = async () => (await keys()("http://a/jwks.json")).json();
  assertEquals(await ask(), { from: "b" });
  hosts["b"] = 500;
  nowMs = 99;
  assertEquals(await ask(), { from: "b" });
  nowMs = 100;
  await assertRejects(ask, TypeError);
  hosts["a"] = 404;
  assertEquals((await keys()("http://a/jwks.json")).status, 404);
  saved = saved!.slice(0, 20);
  hosts["a"] = null;
  nowMs = 0;
  // A truncated cache file yields no keys.
  await assertRejects(ask, TypeError);
});

Deno.test("keys: after a 404 from one instance, the others are still asked", async () => {
  const hosts: Record<string, number | null> = { a: 404, b: 200 };
  const { asked, fetch } = network(hosts);
  const keys = keyFailover({ urls: URLS, fetch, memory: null, maxAgeMs: 0, wallMs: () => 0 });
  assertEquals(await (await keys("http://a/jwks.json")).json(), { from: "b" });
  for (const other of [404, 503, null]) {
    hosts["b"] = other;
    assertEquals((await keys("http://a/jwks.json")).status, 404);
  }
  assertEquals(asked.length, 8);
});

Deno.test("fetching token keys moves on to the next control plane if one hangs", async () => {
  const { fetch } = network({ b: 200 });
  const hanging = (input: URL | RequestInfo, init?: RequestInit): Promise<Response> => {
    if (!String(input).startsWith("http://a/")) return fetch(input);
    return new Promise((_, reject) => {
      init!.signal!.addEventListener("abort", () => reject(init!.signal!.reason));
    });
  };
  const options = { urls: URLS, fetch: hanging, memory: null, maxAgeMs: 0, wallMs: () => 0 };
  const keys = keyFailover(options)("http://a/jwks.json", { signal: AbortSignal.timeout(5000) });
  assertEquals(await (await keys).json(), { from: "b" });
});

Deno.test("control plane: a timeout beyond the timer limit does not fire at once", async () => {
  const waits: boolean[] = [];
  const slow = async (_input: URL | RequestInfo, init?: RequestInit): Promise<Response> => {
    await new Promise((resolve) => setTimeout(resolve, 20));
    waits.push(!init!.signal!.aborted);
    return Response.json({});
  };
  const plane = new ControlPlane({ urls: URLS, token: null, fetch: slow });
  await plane.ask("GET", "/x", { ...options(), timeoutMs: 2 ** 31 + 5000 });
  assertEquals(waits, [true]);
});

/** Instance `a` never responds to `/poll`, and fails other requests; `b` works. */
function withSilentInstance(): ControlPlane {
  const { fetch } = network({ a: 503, b: 200 });
  return new ControlPlane({
    urls: URLS,
    token: null,
    fetch(input: URL | RequestInfo, init?: RequestInit) {
      if (input !== "http://a/poll") return fetch(input);
      return new Promise((_, reject) => init?.signal?.addEventListener("abort", reject));
    },
  });
}

const longPoll = (plane: ControlPlane) =>
  plane.ask("GET", "/poll", { timeoutMs: Infinity, signal: AbortSignal.timeout(10_000) });

Deno.test("control plane: no request waits for the instance on a silent machine", async () => {
  const plane = withSilentInstance();
  const waiting = longPoll(plane);
  plane.avoid(["a"]);
  assertEquals(await Promise.all([waiting, longPoll(plane)]), [{ from: "b" }, { from: "b" }]);
});

Deno.test("control plane: a long poll leaves an instance that fails other requests", async () => {
  const plane = withSilentInstance();
  const waiting = longPoll(plane);
  await plane.ask("GET", "/x", options());
  assertEquals(await waiting, { from: "b" });
});
