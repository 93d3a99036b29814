// When tokens are fetched, shared, cached and discarded (spec/client.md §14). The tests use a fake
// clock and never wait.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { refreshingToken } from "./refreshing_token.ts";
import { tokenLife } from "./token_life.ts";

function jwt(claims: Record<string, unknown>): string {
  const part = (value: unknown): string =>
    new TextEncoder().encode(JSON.stringify(value)).toBase64({
      alphabet: "base64url",
      omitPadding: true,
    });
  return `${part({ alg: "EdDSA" })}.${part(claims)}.c2ln`;
}

/** A provider whose clock and fetches the test controls. */
function controlled(lifeSeconds: number, options: { initial?: string } = {}) {
  const state = { nowMs: 1_000_000, fetches: 0, fail: false };
  const provider = refreshingToken({
    ...options,
    now: () => state.nowMs,
    fetch: () => {
      state.fetches++;
      if (state.fail) return Promise.reject(new Error("down"));
      return Promise.resolve(
        jwt({ exp: state.nowMs / 1000 + lifeSeconds, n: state.fetches }),
      );
    },
  });
  return { state, provider };
}

Deno.test("a token is cached, and refreshed after two thirds of its lifetime", async () => {
  const { state, provider } = controlled(300);
  const first = await provider.token();
  assertEquals(state.fetches, 1);
  state.nowMs += 199_000;
  assertEquals(await provider.token(), first);
  state.nowMs += 2000;
  assert(await provider.token() !== first);
  assertEquals(state.fetches, 2);
});

Deno.test("concurrent callers share one token fetch", async () => {
  const { state, provider } = controlled(300);
  const tokens = await Promise.all([provider.token(), provider.token(), provider.token()]);
  assertEquals(state.fetches, 1);
  assertEquals(new Set(tokens).size, 1);
});

Deno.test("a failed fetch keeps a valid token and is retried later", async () => {
  const { state, provider } = controlled(300);
  const first = await provider.token();
  state.nowMs += 201_000;
  state.fail = true;
  assertEquals(await provider.token(), first);
  assertEquals(await provider.token(), first);
  assertEquals(state.fetches, 2, "not asked again within five seconds");
  state.nowMs += 5001;
  assertEquals(await provider.token(), first);
  assertEquals(state.fetches, 3);
  state.nowMs += 95_000;
  await assertRejects(() => provider.token(), Error, "down");
});

Deno.test("only the token that was rejected is invalidated", async () => {
  const { state, provider } = controlled(300);
  const first = await provider.token();
  provider.invalidate!("some other token");
  assertEquals(await provider.token(), first);
  provider.invalidate!(first);
  assert(await provider.token() !== first);
  assertEquals(state.fetches, 2);
});

Deno.test("a token without a readable expiry is used until it is rejected", async () => {
  const { state, provider } = controlled(300, { initial: "opaque" });
  state.nowMs += 1e12;
  assertEquals(await provider.token(), "opaque");
  assertEquals(state.fetches, 0);
  provider.invalidate!("opaque");
  assert(await provider.token() !== "opaque");
});

Deno.test("a token fetch is cancelled when no caller waits for it", async () => {
  let aborted = false;
  const provider = refreshingToken({
    fetch: ({ signal }) =>
      new Promise((_, reject) => {
        signal.addEventListener("abort", () => {
          aborted = true;
          reject(signal.reason);
        });
      }),
  });
  const abort = new AbortController();
  const waiting = provider.token({ signal: abort.signal });
  abort.abort(new Error("enough"));
  await assertRejects(() => waiting, Error, "enough");
  assert(aborted);
});

Deno.test("a token's lifetime is read from its claims", () => {
  assertEquals(tokenLife(jwt({ exp: 10, iat: 1 })), { issuedMs: 1000, expiresMs: 10_000 });
  assertEquals(tokenLife(jwt({ iat: 1 })), null);
  assertEquals(tokenLife(jwt({ exp: "10" })), null);
  assertEquals(tokenLife("opaque"), null);
  assertEquals(tokenLife("a.!!!.c"), null);
});

Deno.test("an hour of clock skew causes neither constant nor late refreshes", async () => {
  for (const wrongMs of [3_600_000, -3_600_000]) {
    let [seconds, fetches] = [10_000, 0];
    const provider = refreshingToken({
      now: () => seconds * 1000 + wrongMs,
      fetch: () => Promise.resolve(jwt({ iat: seconds, exp: seconds + 300, n: ++fetches })),
    });
    await provider.token();
    seconds += 199;
    await provider.token();
    assertEquals(fetches, 1);
    seconds += 2;
    await provider.token();
    assertEquals(fetches, 2);
  }
});

Deno.test("a token fetch that never ends does not hold up the next caller", async () => {
  const results = [new Promise<string>(() => {}), Promise.resolve("second")];
  const provider = refreshingToken({ fetch: () => results.shift()! });
  await assertRejects(async () => await provider.token({ signal: AbortSignal.timeout(1) }));
  assertEquals(await provider.token(), "second");
});
