// A value that follows asynchronous calls, where the runtime has `AsyncLocalStorage`.

/** The part of `AsyncLocalStorage` that the client uses. */
export interface AsyncContext<Value> {
  run<Result>(value: Value, call: () => Result): Result;
  getStore(): Value | undefined;
}

/** A new context. In browsers and before Node 20.16 it holds a value only until the first await. */
export function asyncContext<Value>(): AsyncContext<Value> {
  const { process } = globalThis as { process?: { getBuiltinModule?(name: string): unknown } };
  const hooks = process?.getBuiltinModule?.("node:async_hooks") as
    | { AsyncLocalStorage: new () => AsyncContext<Value> }
    | undefined;
  if (hooks !== undefined) return new hooks.AsyncLocalStorage();
  let current: Value | undefined;
  return {
    getStore: () => current,
    run(value, call) {
      const outer = current;
      current = value;
      try {
        return call();
      } finally {
        current = outer;
      }
    },
  };
}
