// Builds a typed handle from a plain one (spec/client.md §21). Rule: a member that takes and
// returns no value is that of the plain handle.

/** `plain`, with the members of `typed` in place of its own. */
export function overlay<Plain extends object, Typed extends object>(
  plain: Plain,
  typed: Typed,
): Omit<Plain, keyof Typed> & Typed {
  return new Proxy(typed, {
    get(_, name) {
      if (name in typed) return Reflect.get(typed, name);
      const member = Reflect.get(plain, name);
      return typeof member === "function" ? member.bind(plain) : member;
    },
    has: (_, name) => name in typed || name in plain,
  }) as never;
}
