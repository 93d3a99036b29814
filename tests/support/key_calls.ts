// Mixed calls on one cache key that are not awaited one by one, checked against their call order.

import type { FelixClient } from "@felix/client";
import { assertEquals } from "@std/assert";

/** Makes nine calls for each of `cycles` at once. The key must be absent, and is so afterwards. */
export async function checkCallOrder(client: FelixClient, name: string, cycles: number) {
  const cache = client.cache(name);
  const counters = client.counters(name);
  const key = "busy";
  const labels = Array.from({ length: cycles }, (_, n) => `${n}`);
  const answers = await Promise.all(labels.map((label) =>
    Promise.all([
      cache.getText(key),
      cache.put(key, label),
      cache.entry(key).then((entry) => entry?.text()),
      cache.delete(key).then((value) => value && new TextDecoder().decode(value)),
      Promise.all([cache.putIf(key, "new", "absent"), cache.entry(key), cache.delete(key)])
        .then(([version, entry]) => version === entry?.version),
      Promise.all([counters.add(key, 1), counters.get(key)]).then(([sum, read]) => sum === read),
    ])
  ));
  assertEquals(answers, labels.map((label) => [null, undefined, label, label, true, true]));
}
