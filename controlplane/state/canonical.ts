// Canonical JSON: equal values give equal text, regardless of key order. Already sorted values are
// serialized several times faster, so tables store their rows sorted.

/** Serializes `value` so that two values give the same text exactly when they are equal. */
export function canonical(value: unknown): string | undefined {
  return JSON.stringify(ordered(value));
}

/** Returns `value` with its keys sorted recursively; copies only if needed. */
export function inOrder<Value>(value: Value): Value {
  return ordered(value) as Value;
}

function ordered(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) {
    const items = value.map(ordered);
    return items.every((item, at) => item === value[at]) ? value : items;
  }
  const record = value as Readonly<Record<string, unknown>>;
  let before = "";
  for (const name in record) {
    if (name < before || ordered(record[name]) !== record[name]) return copyInOrder(record);
    before = name;
  }
  return value;
}

function copyInOrder(record: Readonly<Record<string, unknown>>): object {
  return Object.fromEntries(
    Object.keys(record).sort().map((name) => [name, ordered(record[name])]),
  );
}
