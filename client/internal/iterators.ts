// Helpers for the async iterators that the client returns (spec/client.md §15).

/** Converts each item of `source`. Ending the iteration ends that of `source`. */
export async function* mapped<Item, Result>(
  source: AsyncIterable<Item>,
  convert: (item: Item) => Result | Promise<Result>,
): AsyncGenerator<Result> {
  for await (const item of source) yield convert(item);
}
