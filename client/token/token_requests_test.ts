// The back-off that all streams of a client share when its provider fails (spec/client.md §14).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { AuthError } from "../errors/classes.ts";
import { refreshingToken } from "./refreshing_token.ts";
import { TokenRequests } from "./token_requests.ts";

function failingSource() {
  const source = { calls: 0, next: (): unknown => Promise.reject(new Error("502")) };
  const fetch = () => (source.calls++, Promise.resolve(source.next() as string));
  return { source, requests: new TokenRequests(refreshingToken({ fetch })) };
}

Deno.test("concurrent token requests share one exponential backoff after failures", async () => {
  const { source, requests } = failingSource();
  const began = performance.now();
  await Promise.all(Array.from({ length: 20 }, async () => {
    for (let attempt = 0; attempt < 5; attempt++) await assertRejects(() => requests.get());
  }));
  assert(performance.now() - began >= 25 + 50 + 100);
  assert(source.calls <= 6, `${source.calls} calls`);
  source.next = () => "token";
  assertEquals(await requests.get(), "token");
});

Deno.test("closing the client fails a token request that is waiting to be retried", async () => {
  const { source, requests } = failingSource();
  await assertRejects(() => requests.get());
  source.next = () => new Promise(() => {});
  const waiting = requests.get();
  requests.close();
  const { cause } = await assertRejects(() => waiting, AuthError);
  assertEquals([(cause as Error).message, requests.isPending], ["the client is closed", false]);
});

Deno.test("a provider's non-token result is retried and never appears in errors", async () => {
  for (const wrong of [undefined, null, "", "<html>secret</html>", '{"token":"secret"}', "a b"]) {
    const { source, requests } = failingSource();
    source.next = () => wrong;
    const { retryable, cause } = await assertRejects(() => requests.get(), AuthError);
    assert(retryable && cause instanceof TypeError && !cause.message.includes("secret"));
    source.next = () => "token\n";
    assertEquals(await requests.get(), "token");
  }
});

Deno.test("`new AuthError(message)` from a token function is not retryable", async () => {
  const { source, requests } = failingSource();
  source.next = () => Promise.reject(new AuthError("signed out"));
  const { code, retryable } = await assertRejects(() => requests.get(), AuthError, "signed out");
  assertEquals([code, retryable], ["unauthenticated", false]);
});
