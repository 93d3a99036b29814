// Key sources under failing servers, invalid responses and thousands of callers, with a fake clock
// and key server.

import { assertEquals, assertInstanceOf } from "@std/assert";
import { AuthRefused } from "./grants.ts";
import { createLab, labKey, labKeySet, labToken, NOW } from "./testing/token_lab.ts";
import type { Lab } from "./testing/token_lab.ts";

const key = await labKey("k1");
const other = await labKey("k2");
const LONG = { exp: NOW + 1_000_000 };

/** Returns `ok`, or the reason why `verify` refused the token. */
async function outcome(lab: Lab, token: string, tenant = "t1"): Promise<string> {
  try {
    await lab.verifier.verify(tenant, token);
    return "ok";
  } catch (error) {
    assertInstanceOf(error, AuthRefused);
    return error.reason;
  }
}

/** Lets pending microtasks and answers run. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 50; turn++) await Promise.resolve();
  await new Promise((resolve) => setTimeout(resolve, 0));
}

Deno.test("a thousand concurrent checks for an unknown tenant cause one key fetch", async () => {
  const lab = createLab();
  const token = await labToken(key);
  const outcomes = await Promise.all(Array.from({ length: 1000 }, () => outcome(lab, token)));
  assertEquals(new Set(outcomes), new Set(["unknown_tenant"]));
  assertEquals(lab.server.asked.length, 1);
});

Deno.test("a failed key fetch is not retried for five seconds", async () => {
  const lab = createLab();
  const token = await labToken(key);
  lab.server.goDown();
  assertEquals(await outcome(lab, token), "keys_unavailable");
  lab.server.serve(labKeySet(key));
  lab.clock.seconds += 4;
  assertEquals(await outcome(lab, token), "keys_unavailable");
  assertEquals(lab.server.asked.length, 1);
  lab.clock.seconds += 1;
  assertEquals(await outcome(lab, token), "ok");
  assertEquals(lab.metrics.keySetFailures, 1);
});

Deno.test("the cache of failed key fetches is bounded, and drops the oldest", async () => {
  const lab = createLab();
  const token = await labToken(key);
  for (let tenant = 0; tenant < 4100; tenant++) await outcome(lab, token, `x${tenant}`);
  await outcome(lab, token, "x4099");
  assertEquals(lab.server.asked.length, 4100, "the newest is still remembered");
  await outcome(lab, token, "x0");
  assertEquals(lab.server.asked.length, 4101, "the oldest is not");
});

Deno.test("at most eight key fetches run at once, and queued ones all complete", async () => {
  const lab = createLab();
  const answers: (() => void)[] = [];
  lab.server.answer = () =>
    new Promise((resolve) => answers.push(() => resolve(new Response(labKeySet(key)))));
  const verifying = await Promise.all(
    Array.from({ length: 20 }, async (_, index) => {
      const tenant = `t${index}`;
      return [tenant, await labToken(key, { tid: tenant })] as const;
    }),
  ).then((tokens) => tokens.map(([tenant, token]) => outcome(lab, token, tenant)));
  for (let round = 0; answers.length < 20 || round === 0; round++) {
    await settle();
    assertEquals(lab.server.open <= 8, true);
    for (const answer of answers) answer();
  }
  await settle();
  for (const answer of answers) answer();
  assertEquals(new Set(await Promise.all(verifying)), new Set(["ok"]));
  assertEquals(lab.server.maxOpen, 8);
});

Deno.test("expired keys stay in use during an outage, and are replaced after it", async () => {
  const lab = createLab();
  const first = await labToken(key, LONG);
  const second = await labToken(key, { ...LONG, jti: "2" });
  lab.server.serve(labKeySet(key));
  assertEquals(await outcome(lab, first), "ok");
  lab.server.goDown();
  lab.clock.seconds += 3600;
  assertEquals(await outcome(lab, first), "ok");
  assertEquals(await outcome(lab, second), "ok");
  assertEquals(lab.server.asked.length, 2, "one attempt, then none for 30 seconds");
  lab.clock.seconds += 30;
  assertEquals(await outcome(lab, first), "ok");
  await settle();
  assertEquals(lab.server.asked.length, 3, "another one in the background");
  lab.server.serve(labKeySet(other));
  lab.clock.seconds += 30;
  assertEquals(await outcome(lab, first), "ok", "served while it is fetched");
  await settle();
  assertEquals(await outcome(lab, first), "bad_signature", "the new keys are in force");
  assertEquals(lab.metrics.staleKeySets > 0, true);
});

Deno.test("stale keys are used only up to the configured age", async () => {
  const lab = createLab();
  const token = await labToken(key, LONG);
  lab.server.serve(labKeySet(key));
  await outcome(lab, token);
  lab.server.goDown();
  lab.clock.seconds += 3600 + 86_399;
  assertEquals(await outcome(lab, token), "ok");
  lab.clock.seconds += 2;
  assertEquals(await outcome(lab, token), "keys_unavailable");
  const asked = lab.server.asked.length;
  assertEquals(await outcome(lab, token), "keys_unavailable");
  assertEquals(lab.server.asked.length, asked, "and the failure is remembered");
});

Deno.test("with stale keys disabled, an outage refuses tokens after one hour", async () => {
  const lab = createLab({
    source: { kind: "controlplane", url: "http://cp", staleMaxSeconds: 0 },
  });
  const token = await labToken(key, LONG);
  lab.server.serve(labKeySet(key));
  await outcome(lab, token);
  lab.server.goDown();
  lab.clock.seconds += 3600;
  assertEquals(await outcome(lab, token), "keys_unavailable");
});

Deno.test("a 404 from the key server removes the tenant's cached keys", async () => {
  const lab = createLab();
  const token = await labToken(key, LONG);
  lab.server.serve(labKeySet(key));
  await outcome(lab, token);
  lab.server.answer = () => new Response("{}", { status: 404 });
  lab.clock.seconds += 3600;
  assertEquals(await outcome(lab, token), "unknown_tenant");
});

Deno.test("an unknown key id triggers at most one refetch every 30 seconds", async () => {
  const lab = createLab();
  lab.server.serve(labKeySet(key));
  await outcome(lab, await labToken(key));
  lab.server.serve(labKeySet(key, other));
  const staged = await labToken(other, LONG);
  assertEquals(await outcome(lab, staged), "bad_signature", "asked too recently");
  lab.clock.seconds += 30;
  assertEquals(await outcome(lab, staged), "ok");
  assertEquals(lab.server.asked.length, 2);
  const unknownKey = await labToken(await labKey("k9"), LONG);
  assertEquals(await outcome(lab, unknownKey), "bad_signature");
  assertEquals(lab.server.asked.length, 2);
  lab.clock.seconds += 30;
  await Promise.all(Array.from({ length: 10 }, () => outcome(lab, unknownKey)));
  assertEquals(lab.server.asked.length, 3, "shared");
});

const ANSWERS: [string, () => Response | Promise<Response>, string][] = [
  ["an error", () => new Response("", { status: 500 }), "keys_unavailable"],
  ["no JSON", () => new Response("<html>"), "keys_unavailable"],
  ["no key set", () => new Response('{"keys":{}}'), "keys_unavailable"],
  ["an empty key set", () => new Response('{"keys":[]}'), "no_usable_keys"],
  ["too much", () => new Response(" ".repeat(1024 * 1024 + 1)), "keys_unavailable"],
  [
    "a time-out",
    () => Promise.reject(new DOMException("timed out", "TimeoutError")),
    "keys_unavailable",
  ],
];

for (const [name, answer, reason] of ANSWERS) {
  Deno.test(`a token is refused if the key server answers with ${name}`, async () => {
    const lab = createLab();
    lab.server.answer = answer;
    assertEquals(await outcome(lab, await labToken(key)), reason);
  });
}

Deno.test("a JWKS URL works with and without a {tenant} placeholder", async () => {
  const token = await labToken(key, { tid: "a b" });
  const each = createLab({
    source: { kind: "url", url: "https://keys/{tenant}/jwks", staleMaxSeconds: 0 },
  });
  each.server.serve(labKeySet(key));
  assertEquals(await outcome(each, token, "a b"), "ok");
  assertEquals(each.server.asked, ["https://keys/a%20b/jwks"]);
  const all = createLab({ source: { kind: "url", url: "https://keys/jwks", staleMaxSeconds: 0 } });
  all.server.serve(labKeySet(key));
  assertEquals(await outcome(all, token, "a b"), "ok");
  assertEquals(await outcome(all, token, "t1"), "tenant_mismatch");
});

Deno.test("a key file is read again when it changes, at most once a second", async () => {
  const lab = createLab({ source: { kind: "file", path: "/keys.json" } });
  const token = await labToken(key, LONG);
  lab.file.text = labKeySet(key);
  assertEquals(await outcome(lab, token), "ok");
  lab.file.text = labKeySet(other);
  lab.file.version = "2";
  assertEquals(await outcome(lab, token), "ok", "not looked at yet");
  lab.clock.seconds += 1;
  assertEquals(await outcome(lab, token), "bad_signature");
  assertEquals(await outcome(lab, await labToken(other, LONG)), "ok");
  assertEquals(lab.metrics.keySetLoads, 2);
});

Deno.test("the previous keys stay in use when the key file is broken or missing", async () => {
  const lab = createLab({ source: { kind: "file", path: "/keys.json" } });
  const token = await labToken(key, LONG);
  lab.file.text = labKeySet(key);
  assertEquals(await outcome(lab, token), "ok");
  for (const text of ["{", '{"keys":[]}', null]) {
    lab.file.text = text;
    lab.file.version += "x";
    lab.clock.seconds += 2;
    assertEquals(await outcome(lab, token), "ok", String(text));
  }
  lab.file.text = labKeySet(other);
  lab.file.version = "back";
  lab.clock.seconds += 2;
  assertEquals(await outcome(lab, token), "bad_signature");
});

Deno.test("every token is refused if the key file is missing at startup", async () => {
  const lab = createLab({ source: { kind: "file", path: "/keys.json" } });
  assertEquals(await outcome(lab, await labToken(key)), "keys_unavailable");
  lab.file.text = "{";
  assertEquals(await outcome(lab, await labToken(key)), "no_usable_keys");
  lab.file.text = labKeySet(key);
  lab.clock.seconds += 1;
  assertEquals(await outcome(lab, await labToken(key)), "ok");
});

/** A lab whose `follow` applies a catalog with these tenants. */
function prefetchingLab() {
  const lab = createLab();
  const prefetcher = lab.verifier.prefetcher!;
  const follow = (...tenants: string[]) => prefetcher.follow(new Set(tenants));
  return { ...lab, follow, [Symbol.dispose]: () => prefetcher.close() };
}

Deno.test("the keys of a tenant without clients are fetched, renewed and dropped", async () => {
  using lab = prefetchingLab();
  lab.server.serve(labKeySet(key));
  await lab.follow("t1");
  await lab.follow("t1");
  assertEquals(lab.server.asked.length, 1);
  lab.server.serve(labKeySet(other));
  lab.clock.seconds += 600;
  await lab.follow("t1");
  lab.server.goDown();
  const token = await labToken(other, LONG);
  assertEquals(await outcome(lab, token), "ok");
  await lab.follow();
  assertEquals(await outcome(lab, token), "keys_unavailable");
});

Deno.test("a failed prefetch is repeated", async () => {
  using lab = prefetchingLab();
  await lab.follow("t1");
  lab.server.serve(labKeySet(key));
  lab.clock.seconds += 1;
  await lab.follow("t1");
  lab.server.goDown();
  assertEquals(await outcome(lab, await labToken(key)), "ok");
});

Deno.test("a prefetch does not delay a token whose key is newer", async () => {
  for (const before of [labKeySet(), labKeySet(key)]) {
    using lab = prefetchingLab();
    lab.server.serve(before);
    await lab.follow("t1");
    lab.server.serve(labKeySet(other));
    assertEquals(await outcome(lab, await labToken(other)), "ok");
  }
});
