// Which uses of an error's copy count as looking at something that it lacks.
// deno-lint-ignore-file no-explicit-any -- the tests read members of all kinds of errors

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { inspect, types } from "node:util";
import { ErrorWatch } from "./error_watch.ts";
import { StoredErrors } from "./stored_value.ts";

class Declined extends Error {}

class HttpError extends Error {
  body = ".".repeat(2000);
  response = { status: 503, data: ".".repeat(2000), socket: new Map() };
  request = new Map();

  isRetryable(): boolean {
    return true;
  }
}

type Use = (error: any) => unknown;

/** Applies `use` to a copy in another worker. An entry that `isOld` does not name what it omits. */
function onCopy(thrown: unknown, use: Use, listed: any[] = [Declined], isOld = false) {
  const text = new TextDecoder().decode(new StoredErrors(listed, () => {}).encode(thrown));
  const bytes = new TextEncoder().encode(isOld ? text.replaceAll('"omits"', '"other"') : text);
  const watch = new ErrorWatch();
  try {
    const seen = use(new StoredErrors(listed, () => {}).decode(bytes, watch).error);
    return { seen, hasLooked: watch.lookedAt !== undefined };
  } finally {
    watch.end();
  }
}

Deno.test("what a copy has can be used freely, and reads as in the original", () => {
  const uses: Use[] = [
    (error) => [`${error}`, error.message, error.response.status, error.then],
    (error) => [error instanceof Error, error instanceof TypeError, error instanceof Declined],
    (error) => types.isNativeError(error),
    (error) => [inspect(error), Deno.inspect(error)].map((text) => text.includes("503")),
    (error) => (error.body = "replaced", error.body),
  ];
  for (const use of uses) {
    for (const isOld of [false, true]) {
      const expected = { seen: use(new HttpError("down")), hasLooked: false };
      assertEquals(onCopy(new HttpError("down"), use, [Declined], isOld), expected, `${use}`);
    }
  }
  assert(!onCopy(new HttpError(), (error) => error.code ?? error.response.code).hasLooked);
  const useClass: Use = (error) => error instanceof HttpError && error.isRetryable();
  assertEquals(onCopy(new HttpError(), useClass, [HttpError]), { seen: true, hasLooked: false });
  assert(!onCopy(new Map(), () => {}).hasLooked);
  assert(!Object.hasOwn(Error, Symbol.hasInstance));
});

Deno.test("a read of what a copy lacks is noticed, also in a cause", () => {
  const uses: [Use, isNoticedInOld: boolean][] = [
    [(error) => error.body, true],
    [(error) => error instanceof HttpError, true],
    [(error) => error.response.data, false],
    [(error) => error.request, false],
    [(error) => error.isRetryable, false],
  ];
  for (const [use, isNoticedInOld] of uses) {
    for (const isOld of isNoticedInOld ? [false, true] : [false]) {
      assert(onCopy(new HttpError(), use, [], isOld).hasLooked, `${use}`);
      const outer = new Error("", { cause: new HttpError() });
      assert(onCopy(outer, (error) => use(error.cause), [], isOld).hasLooked, `${use}`);
    }
  }
  assert(onCopy(new Map(), (error) => error.size).hasLooked);
});

/** Reads all that `for in` reaches, and each prototype's constructor, as loggers do. */
function walk(value: any): void {
  if (typeof value !== "object" || value === null) return;
  assert(!types.isProxy(value) && !types.isProxy(Object.getPrototypeOf(value)));
  void [value.constructor.name, value.toJSON, value.cause, value.errors, value.message];
  for (const name in value) walk(value[name]);
}

Deno.test("logging, cloning or posting a copy is never noticed", () => {
  const uses: Use[] = [
    walk,
    (error) => structuredClone(error),
    (error) => structuredClone({ ...error }),
    (error) => JSON.stringify(error),
    (error) => JSON.stringify(error, Object.getOwnPropertyNames(error)),
    (error) => [inspect(error, { depth: null }), Deno.inspect(error), `${error}`],
  ];
  const errors = [
    new HttpError(".".repeat(5000)),
    new AggregateError(Array.from({ length: 40 }, () => new HttpError())),
    Object.assign(new Declined(), { list: [() => {}, { socket: new Map() }] }),
  ];
  for (const use of uses) {
    for (const error of errors) {
      for (const listed of [[], [HttpError, Declined]]) {
        for (const isOld of [false, true]) {
          assert(!onCopy(error, use, listed, isOld).hasLooked, `${use}`);
        }
      }
    }
  }
});

Deno.test("a read differs from the original only if it is noticed", async () => {
  const key = fc.constantFrom("a", "b", "0");
  const values = [fc.constantFrom(1, null, "x", "x".repeat(150), "x".repeat(1500), () => {})];
  const data = fc.anything({ key, values, maxDepth: 4, maxKeys: 3, depthSize: "large" });
  await fc.assert(
    fc.property(data, fc.array(key, { maxLength: 4 }), (a, path) => {
      const read: Use = (error) => {
        const value = path.reduce((value, name) => value?.[name], error.a);
        return typeof value === "object" && value !== null ? "an object" : value;
      };
      const original = Object.assign(new Error(), { a });
      const { seen, hasLooked } = onCopy(original, read, []);
      assert(hasLooked || seen === read(original));
    }),
    { numRuns: 1000 },
  );
});

Deno.test("a short body is stored whole, and `toJSON` is no look", () => {
  class ClientError extends HttpError {
    toJSON() {
      return { body: this.body, request: this.request };
    }
  }
  const data = { errors: [{ detail: { code: "declined", text: ".".repeat(200) } }] };
  const original = Object.assign(new ClientError(), {
    data,
    response: { data, socket: new Map() },
  });
  const use: Use = (error) =>
    JSON.stringify([error, error.toJSON()]) && JSON.stringify([error.data, error.response.data]);
  for (const listed of [[], [ClientError]]) {
    assertEquals(onCopy(original, use, listed), { seen: use(original), hasLooked: false });
  }
});

Deno.test("a copy reports the name of an unlisted class, also after it is stored again", () => {
  const nameOf: Use = (error) => error.constructor.name;
  for (const error of [new Declined(), new HttpError()]) {
    assertEquals(onCopy(error, nameOf, []), { seen: nameOf(error), hasLooked: false });
    const worker = new StoredErrors([], () => {});
    const first = worker.decode(new StoredErrors([], () => {}).encode(error));
    const second = worker.decode(worker.encode(first.error));
    assertEquals([nameOf(second.error), second.isExact], [nameOf(error), false]);
  }
});

Deno.test("a partial copy of a listed class has its prototype, and is still watched", () => {
  const on = (use: Use) => onCopy(new HttpError(), use, [HttpError]);
  const isOfClass: Use = (error) => Object.getPrototypeOf(error) === HttpError.prototype;
  assertEquals(on(isOfClass), { seen: true, hasLooked: false });
  const list: Use = (error) => Object.getOwnPropertyNames(error).map((name) => error[name]);
  assert(!on(list).hasLooked);
  assert(on((error) => list(error) && error.body).hasLooked);
});
