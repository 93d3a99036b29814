// The copy of a step's error that a later run gets.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { runInNewContext, runInThisContext } from "node:vm";
import { decodeValue, encodeValue, StoredErrors } from "./stored_value.ts";

class Declined extends Error {
  readonly #reason = "funds";

  get reason(): string {
    return this.#reason;
  }
}

function copyOf(thrown: unknown, listed = [Declined]) {
  const bytes = new StoredErrors([], () => {}).encode(thrown);
  // deno-lint-ignore no-explicit-any -- the tests read members of all kinds of errors
  return new StoredErrors(listed, () => {}).decode(bytes) as { error: any; isExact: boolean };
}

Deno.test("a copy has the class, getters, cause and inner errors of the original", () => {
  const timeout = new DOMException("late", "TimeoutError");
  const { error, isExact } = copyOf(
    new AggregateError([new Declined(), 7], "a", { cause: timeout }),
  );
  assert(isExact && error instanceof AggregateError && error.errors[0] instanceof Declined);
  assertEquals([error.errors[0].reason, error.errors[1]], ["funds", 7]);
  assert(error.cause instanceof DOMException && error.cause.name === "TimeoutError");
  assertEquals(copyOf(new Declined(), []).isExact, false);
});

Deno.test("a copy keeps the short members of a large one", () => {
  const response = { status: 402, data: "x".repeat(3000), socket: new Map() };
  const { error, isExact } = copyOf(Object.assign(new Error("m".repeat(2000)), { response }));
  assertEquals([error.response, error.message.length, isExact], [{ status: 402 }, 2000, false]);
});

Deno.test("any value can be thrown, and plain data comes back equal", async () => {
  const anything = fc.anything({
    depthSize: "large",
    withBigInt: true,
    withDate: true,
    withMap: true,
    withSet: true,
  });
  await fc.assert(fc.property(anything, (value) => {
    copyOf(value);
    copyOf(Object.assign(new Error("", { cause: value }), { value }));
  }));
  const data = { at: new Date(5), big: 2n ** 70n, list: [{ a: null }] };
  assertEquals([decodeValue(encodeValue(data)!), encodeValue(new Map())], [data, undefined]);
});

Deno.test("errors, dates and plain objects from another realm are stored like any other", () => {
  const data = runInNewContext("({ at: new Date(5) })");
  assertEquals(decodeValue(encodeValue(data)!), { at: new Date(5) });
  const { error } = copyOf(runInNewContext('new AggregateError([new Error("inner")], "outer")'));
  assertEquals([error.message, error.errors[0].message], ["outer", "inner"]);
});

Deno.test("a class is found again after a minifier has swapped the names of classes", () => {
  const build = (names: string, body: (label: string) => string) =>
    ["Fraud", "Declined"].map((label, at) =>
      runInThisContext(`(class ${names[at]} extends Error{${body(label)}})`)
    );
  const forms = [
    (label: string) => `name="${label}"`,
    (label: string) => `constructor(){super(),this.name='${label}'}`,
    () => "",
  ];
  for (const form of forms) {
    const [before, after] = [build("te", form), build("et", form)];
    const bytes = new StoredErrors(before, () => {}).encode(new before[1]());
    const { error, isExact } = new StoredErrors(after, () => {}).decode(bytes);
    assertEquals([error instanceof after[1], isExact], [true, form("") !== ""]);
  }
  // An entry of 0.4.0 has only the names of the classes and of the error.
  const old = '{"classes":["e","Error"],"members":{"name":"Declined","message":""}}';
  const listed = build("et", forms[0]!);
  const { error } = new StoredErrors(listed, () => {}).decode(new TextEncoder().encode(old));
  assert(error instanceof listed[1]);
});
