// Generated programs: any two calls of the client in turns, 100 at once, on one key, subject or
// queue, and on many.

import type { FelixClient } from "@felix/client";
import { CREATE, type Program } from "./scene.ts";

const BURST_CALLS = 100;
const QUEUES = 5;

/** The handles and the key for the call number `n`. The key is also a subject and a job id. */
function targetOf(client: FelixClient, id: string, n: number) {
  return {
    key: `${id}.${n}`,
    cache: client.cache("burst", CREATE),
    counters: client.counters("burst", CREATE),
    stream: client.stream("burst", CREATE),
    queue: client.queue(`burst-${n % QUEUES}`, CREATE),
  };
}

const CALLS: Record<string, (target: ReturnType<typeof targetOf>) => Promise<unknown>> = {
  "get": ({ cache, key }) => cache.get(key),
  "put": ({ cache, key }) => cache.put(key, "value"),
  "delete": ({ cache, key }) => cache.delete(key),
  "entry": ({ cache, key }) => cache.entry(key),
  "putIf": ({ cache, key }) => cache.putIf(key, "value", "absent"),
  "deleteIf": ({ cache, key }) => cache.deleteIf(key, 1n),
  "getOrSet": ({ cache, key }) => cache.getOrSet(key, () => Promise.resolve("value")),
  "tryLock": async ({ cache, key }) => await (await cache.tryLock(key))?.release(),
  "keys": ({ cache, key }) => cache.keys({ prefix: key }),
  "touch": ({ cache, key }) => cache.touch(key, { ttlMs: 60_000 }),
  "clear": ({ cache, key }) => cache.clear({ prefix: key }),
  "counter add": ({ counters, key }) => counters.add(key, 1),
  "counter get": ({ counters, key }) => counters.get(key),
  "counter delete": ({ counters, key }) => counters.delete(key),
  "publish": ({ stream, key }) => stream.publish("record", { subject: key }),
  "publishBatch": ({ stream, key }) => stream.publishBatch(["one", "two"], { subject: key }),
  "read": ({ stream }) => stream.read({ last: 1 }),
  "add": ({ queue }) => queue.add("job"),
  "add with id": ({ queue, key }) => queue.add("job", { id: key, delayMs: 3_600_000 }),
  "job info": ({ queue, key }) => queue.job(key).info(),
  "counts": ({ queue }) => queue.counts(),
};

function burst(one: string, other: string, isSpread: boolean): Program {
  return {
    start: ({ client, calls }) => (id) =>
      calls(BURST_CALLS, (n) => {
        const call = CALLS[n % 2 === 0 ? one : other]!;
        return call(targetOf(client, id, isSpread ? n >> 1 : 0));
      }),
  };
}

export const BURSTS: Readonly<Record<string, Program>> = Object.fromEntries(
  Object.keys(CALLS).flatMap((one, at, names) =>
    names.slice(at).flatMap((other) => [
      [`${one} + ${other}, on one`, burst(one, other, false)],
      [`${one} + ${other}, on many`, burst(one, other, true)],
    ])
  ),
);
