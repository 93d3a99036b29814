// Options that a call would ignore are refused, with what to write instead (spec/client.md §16).

import { assertEquals, assertThrows } from "@std/assert";
import { InvalidArgumentError } from "../errors/classes.ts";
import { ADD, CONNECT, PUT } from "./known_options.ts";
import { checkOptions } from "./option_names.ts";

Deno.test("an unknown option, or one of the wrong type, is refused with advice", () => {
  for (
    const [operation, options, known, message] of [
      ["cache.put", { ttl: 1 }, PUT, "cache.put has no option ttl; did you mean ttlMs?"],
      ["cache.put", { EX: 1 }, PUT, "did you mean ttlMs?"],
      ["cache.put", { toString: 1 }, PUT, "has no option toString"],
      ["cache.put", { zz: 1 }, PUT, "its options are signal, timeoutMs, idempotentRetry, ttlMs"],
      ["cache.put", 5, PUT, "a number in place of its options; pass an object, such as { ttlMs"],
      ["cache.put", { idempotentRetry: "no" }, PUT, "a boolean as idempotentRetry, not a string"],
      ["queue.add", { jobId: 1 }, ADD, "did you mean id?"],
      ["queue.add", { recipient: "ada" }, ADD, "The job's data comes first"],
      [
        "connect",
        { reconnect: { attemps: 1 } },
        CONNECT,
        "reconnect.attemps; did you mean attempts",
      ],
      ["connect", { reconnect: true }, CONNECT, "needs an object as reconnect, not a boolean"],
    ] as const
  ) {
    assertThrows(
      () => checkOptions<object>(operation, options as object, known),
      InvalidArgumentError,
      message,
    );
  }
});

Deno.test("no options, and options that are undefined, are accepted", () => {
  for (const options of [undefined, null, false]) {
    assertEquals(checkOptions<unknown>("cache.put", options, PUT), {});
  }
  const unset = { ttl: undefined, idempotentRetry: null };
  assertEquals(checkOptions<object>("cache.put", unset, PUT), unset);
});
