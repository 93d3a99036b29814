// Many clients that subscribe to one shard take turns, and only one probes it during an outage.

import { assert, assertEquals } from "@std/assert";
import { AuthError, ConnectionError } from "../errors/classes.ts";
import { Turnstile } from "./turnstile.ts";

const context = { message: "no", operation: "subscribe" };
const { signal } = new AbortController();
const turn = () => new Promise((resolve) => setTimeout(resolve));

Deno.test("turnstile: an outage costs a few attempts, however many clients wait", async () => {
  const turnstile = new Turnstile();
  let [failures, inFlight, most] = [0, 0, 0];
  const attempt = async () => {
    most = Math.max(most, ++inFlight);
    await Promise.resolve();
    inFlight--;
    if (failures < 18) throw (failures++, new ConnectionError("dial", context));
  };
  const subscribe = (isRetry: boolean): Promise<void> =>
    turnstile.run(attempt, isRetry, signal).catch(() => subscribe(true));
  const all = Promise.all(Array.from({ length: 1000 }, () => subscribe(false)));
  await turn();
  assertEquals(failures, 16);
  await all;
  assertEquals([most, turnstile.isUnused], [16, true]);
});

Deno.test("turnstile: hanging, refused and cancelled attempts block no other", async () => {
  const turnstile = new Turnstile();
  for (let count = 0; count < 16; count++) {
    turnstile.run(() => new Promise(() => {}), false, signal);
  }
  let hasRun = false;
  turnstile.run(() => Promise.resolve(hasRun = true), false, AbortSignal.abort());
  const refuse = () => Promise.reject(new AuthError("forbidden", context));
  const refused = Array.from({ length: 1000 }, () => turnstile.run(refuse, false, signal));
  const last = turnstile.run(() => Promise.resolve(), false, signal);
  await Promise.all([Promise.allSettled(refused), last]);
  assert(!hasRun);
});
