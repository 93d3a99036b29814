// The limit of every string, array and map in a JSON body of either HTTP API. Rule: a member has
// its kind's default unless its schema states a maximum. The check comes before validation, which
// would report every wrong element of a long array.

/** Maximum UTF-16 length of a string. */
export const MAX_STRING_LENGTH = 65_535;
/** Maximum elements of an array, and members of a map. */
export const MAX_ITEMS = 1024;

/** The part of a JSON Schema that bears on sizes. */
export interface SizeSchema {
  readonly maxLength?: number;
  readonly maxItems?: number;
  readonly items?: SizeSchema;
  readonly properties?: Readonly<Record<string, SizeSchema>>;
  readonly additionalProperties?: SizeSchema | boolean;
  readonly anyOf?: readonly SizeSchema[];
  readonly oneOf?: readonly SizeSchema[];
}

/**
 * The path and the limit of the first member that is too large, as in `.labels: at most …`; `null`
 * if there is none. A stated length of a string is left to the validation, which checks it at once.
 */
export function excessIn(schema: SizeSchema, value: unknown): string | null {
  const forms = schema.anyOf ?? schema.oneOf;
  if (forms !== undefined) {
    for (const form of forms) {
      const excess = isFormOf(form, value) ? excessIn(form, value) : null;
      if (excess !== null) return excess;
    }
    return null;
  }
  if (typeof value === "string") {
    const isTooLong = schema.maxLength === undefined && value.length > MAX_STRING_LENGTH;
    return isTooLong ? `: at most ${MAX_STRING_LENGTH} characters are allowed` : null;
  }
  if (typeof value !== "object" || value === null) return null;
  return Array.isArray(value) ? excessInArray(schema, value) : excessInObject(schema, value);
}

function isFormOf(form: SizeSchema & { readonly type?: unknown }, value: unknown): boolean {
  return form.type === undefined || form.type === (Array.isArray(value) ? "array" : typeof value);
}

function excessInArray(
  { items, maxItems = MAX_ITEMS }: SizeSchema,
  array: unknown[],
): string | null {
  if (items === undefined) return null;
  if (array.length > maxItems) return `: at most ${maxItems} items are allowed`;
  for (let at = 0; at < array.length; at++) {
    const excess = excessIn(items, array[at]);
    if (excess !== null) return `.${at}${excess}`;
  }
  return null;
}

function excessInObject(schema: SizeSchema, object: object): string | null {
  const { properties = {}, additionalProperties: others } = schema;
  const members = object as Record<string, unknown>;
  for (const name in properties) {
    const excess = members[name] === undefined ? null : excessIn(properties[name]!, members[name]);
    if (excess !== null) return `.${name}${excess}`;
  }
  if (typeof others !== "object") return null;
  const names = Object.keys(object);
  if (names.length > MAX_ITEMS) return `: at most ${MAX_ITEMS} members are allowed`;
  for (const name of names) {
    if (name.length > MAX_STRING_LENGTH) {
      return `: at most ${MAX_STRING_LENGTH} characters are allowed in a name`;
    }
    const excess = excessIn(others, members[name]);
    if (excess !== null) return `.${name.slice(0, 100)}${excess}`;
  }
  return null;
}
