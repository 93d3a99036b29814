// Builds the async iterators that the client returns (spec/client.md §15). Rule: `return` ends a
// waiting `next`. A generator alone does not do that: it queues `return` behind `next`.

const DONE: IteratorReturnResult<undefined> = { done: true, value: undefined };

/**
 * Makes `return` call `close` first, which must end whatever `items` waits for. An item that
 * `items` has already taken from its source is still delivered.
 */
export function closingFirst<Items extends AsyncGenerator>(
  items: Items,
  close: () => unknown,
): Items {
  const end = items.return.bind(items);
  items.return = async (value) => {
    await close();
    return await end(value);
  };
  return items;
}

/**
 * The generator that `start` returns, with a `return` that waits for nothing: it fires `ended`, and
 * discards the outcome of the step in flight.
 */
export function interruptible<Item>(
  start: (ended: AbortSignal) => AsyncGenerator<Item>,
): AsyncGenerator<Item> {
  const stop = new AbortController();
  const items = start(stop.signal);
  const next = items.next.bind(items);
  const end = items.return.bind(items);
  const waiting = new Set<(result: IteratorResult<Item>) => void>();
  items.next = () =>
    new Promise((resolve, reject) => {
      if (stop.signal.aborted) return resolve(DONE);
      waiting.add(resolve);
      void next().then(resolve, reject).then(() => waiting.delete(resolve));
    });
  items.return = async (value) => {
    for (const resolve of waiting) resolve(DONE);
    stop.abort();
    end(undefined).catch(() => {});
    return { done: true, value: await value };
  };
  return items;
}

/** Converts each item of `source`. Ending the iteration ends that of `source`. */
export function mapped<Item, Result>(
  source: AsyncIterable<Item>,
  convert: (item: Item) => Result | Promise<Result>,
): AsyncGenerator<Result> {
  return piped(source, async function* (items) {
    for await (const item of items) yield convert(item);
  });
}

/** The items of `source` that pass `test`. Ending the iteration ends that of `source`. */
export function filtered<Item>(
  source: AsyncIterable<Item>,
  test: (item: Item) => boolean,
): AsyncGenerator<Item> {
  return piped(source, async function* (items) {
    for await (const item of items) if (test(item)) yield item;
  });
}

function piped<Item, Result>(
  source: AsyncIterable<Item>,
  transform: (items: AsyncIterable<Item>) => AsyncGenerator<Result>,
): AsyncGenerator<Result> {
  const items = source[Symbol.asyncIterator]();
  return closingFirst(transform({ [Symbol.asyncIterator]: () => items }), () => items.return?.());
}
