// When the result of a read is kept (spec/http.md §8).

import { assertEquals } from "@std/assert";
import { EventEmitter } from "node:events";
import type { ServerResponse } from "node:http";
import { Exchange } from "./exchange.ts";
import type { HttpRequest } from "./http_server.ts";

Deno.test("a result above its limit is read again only near exhaustion", async () => {
  for (const [isNearExhaustion, expectedReads] of [[false, 1], [true, 2]] as const) {
    let [reads, chargedBytes] = [0, 0];
    const request = { socket: new EventEmitter() } as HttpRequest;
    const exchange = new Exchange(request, new EventEmitter() as ServerResponse, {
      isNearExhaustion,
      charge: (bytes) => chargedBytes += bytes,
      admit: async (_, fetch) => await fetch(10) || await fetch(Infinity),
      close() {},
    });
    await exchange.read(null, () => Promise.resolve(reads++), () => 11);
    assertEquals([reads, chargedBytes], [expectedReads, 11]);
  }
});
