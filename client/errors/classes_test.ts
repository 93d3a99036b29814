// Errors are recognized across copies of the client (spec/client.md §4, rule 5).

import { assert, assertEquals } from "@std/assert";
import * as classes from "./classes.ts";
import * as copies from "./classes.ts?copy";
import { FelixError } from "./felix_error.ts";
import { FelixError as CopiedError } from "./felix_error.ts?copy";

const INIT = { message: "failed", operation: "test" };

Deno.test("an error is an instance of its classes in another copy, and of no others", () => {
  for (const [name, copy] of Object.entries(copies)) {
    const error = Object.create(copy.prototype);
    assert(copy !== classes[name as keyof typeof classes] && error instanceof CopiedError);
    const matches = Object.entries(classes).filter(([, each]) => error instanceof each);
    const expected = name === "NotLeaderError" ? [name, "ShardUnavailableError"] : [name];
    assertEquals(matches.map(([name]) => name), expected);
  }
  const others = [null, undefined, "text", new Error(), { code: "timeout", outcomeUnknown: true }];
  assertEquals(others.filter((other) => other instanceof FelixError), []);
});

Deno.test("a user's subclass matches only its own errors", () => {
  class Declined extends classes.JobError {}
  assert(new Declined("dead", INIT) instanceof copies.JobError);
  assert(new Declined("dead", INIT) instanceof Declined);
  assert(!(new classes.JobError("dead", INIT) instanceof Declined));
});
