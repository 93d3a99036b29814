// The notation of the field tables, the TypeScript types that it implies, and its parsed form.
// A field is "TYPE[[]][?[N]] [VERSIONS] [=DEFAULT]": `[]` makes an array, `?` allows null (from
// version N), and VERSIONS is "3+" or "0-7". A structure array is `[fields, "[?[N]] VERSIONS"]`.
// Tagged fields are not listed: none is written, and all are skipped when read.

/** The TypeScript type of each primitive type of the protocol. */
export interface Primitives {
  /** One byte; anything but zero is true. */
  bool: boolean;
  /** A signed byte. */
  int8: number;
  /** Signed, 16 bits. */
  int16: number;
  /** Signed, 32 bits. */
  int32: number;
  /** Signed, 64 bits; saturates at the safe range when read. */
  int64: number;
  /** UTF-8, at most 32,767 bytes. */
  string: string;
  /** 16 bytes. */
  uuid: Uint8Array;
  /** Opaque bytes or record batches; a view of the frame when read. */
  bytes: Uint8Array;
}

/** The fields of a structure, in wire order. */
export interface Fields {
  /** One field, by its name in camel case. */
  readonly [name: string]: string | readonly [Fields, string?];
}

/** `null` if the notation `S` allows it. */
export type NullOf<S> = S extends `${string}?${string}` ? null : never;

/** The value of a primitive field, or an array of primitives, with the notation `S`. */
export type ValueOf<S> =
  | NullOf<S>
  | {
    [P in keyof Primitives]: S extends `${P}[]${string}` ? readonly Primitives[P][]
      : S extends `${P}${string}` ? Primitives[P]
      : never;
  }[keyof Primitives];

/** A structure as it is read: every field is present. */
export type Decoded<F> = {
  -readonly [K in keyof F]: F[K] extends readonly [infer Element, ...infer Rest]
    ? Decoded<Element>[] | NullOf<Rest[0]>
    : ValueOf<F[K]>;
};

/** A structure to write: an absent field is written as its default. */
export type Encodable<F> = {
  -readonly [K in keyof F]?:
    | undefined
    | (F[K] extends readonly [infer Element, ...infer Rest]
      ? readonly Encodable<Element>[] | NullOf<Rest[0]>
      : ValueOf<F[K]>);
};

export interface Field {
  readonly name: string;
  /** The type of the value, or of each element if `isArray`. */
  readonly type: keyof Primitives | readonly Field[];
  readonly isArray: boolean;
  readonly minVersion: number;
  readonly maxVersion: number;
  /** The first version that allows null; `Infinity` if none does. */
  readonly nullableFrom: number;
  /** The value of an absent field; unused for arrays, which default to empty. */
  readonly fallback: unknown;
}

/** The value of each type when a field names no default. */
export const ZERO: Readonly<Primitives> = {
  bool: false,
  int8: 0,
  int16: 0,
  int32: 0,
  int64: 0,
  string: "",
  uuid: new Uint8Array(16),
  bytes: new Uint8Array(0),
};

const NOTATION = /^([a-z]\w+)?(\[\])?(?:\?(\d*))? ?(?:(\d+)(?:\+|-(\d+)))? ?(?:=(\S+))?$/;

/** Parses a message's field definitions (syntax above). Throws `TypeError` for a malformed one. */
export function parseFields(fields: Fields): Field[] {
  return Object.entries(fields).map(([name, field]) => {
    const isStructure = typeof field !== "string";
    const match = NOTATION.exec(isStructure ? field[1] ?? "" : field);
    if (match === null || !(isStructure || match[1]! in ZERO)) {
      throw new TypeError(`bad notation of field ${name}`);
    }
    const [, word, brackets, nullableFrom, minVersion, maxVersion, fallback] = match;
    const primitive = word as keyof Primitives;
    return {
      name,
      type: isStructure ? parseFields(field[0]) : primitive,
      isArray: isStructure || brackets !== undefined,
      minVersion: Number(minVersion ?? 0),
      maxVersion: Number(maxVersion ?? Infinity),
      nullableFrom: Number(nullableFrom ?? Infinity),
      fallback: fallback === undefined ? ZERO[primitive] : JSON.parse(fallback),
    };
  });
}
