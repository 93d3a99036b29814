// The schema language of JSON messages: one table per message, with members in encoding order. The
// decoder, encoder and property test all use these tables, so none can miss a member.

export type JsonShape =
  | { readonly kind: "text" | "bytes" | "bool" | "json" | "u64" | "i64" }
  | { readonly kind: "uint"; readonly max: number }
  | { readonly kind: "word"; readonly words: readonly string[] }
  | { readonly kind: "list"; readonly of: JsonShape }
  | { readonly kind: "object"; readonly members: readonly JsonMember[] }
  /** One of a fixed set of strings, or an object with exactly one member. */
  | {
    readonly kind: "choice";
    readonly words: readonly string[];
    readonly members: readonly JsonMember[];
  }
  /** A union of objects, discriminated by the string in the member `tag`. */
  | {
    readonly kind: "tagged";
    readonly tag: string;
    readonly variants: Readonly<Record<string, readonly JsonMember[]>>;
  };

export interface JsonMember {
  readonly name: string;
  /** The bytes `,"name":` that precede the member's value in canonical encoding. */
  readonly lead: Uint8Array;
  /** `"name":`, the prefix for an object's first member, which has no leading comma. */
  readonly firstLead: Uint8Array;
  readonly shape: JsonShape;
  /**
   * `required`: malformed when absent or `null`. `optional`: left out when unset; `null` reads as
   * absent. `nullable`: always written; absent reads as `null`. `present`: always written, perhaps
   * as `null`; malformed when absent. `default`: `value` when absent; `null` is malformed.
   */
  readonly presence: "required" | "optional" | "nullable" | "present" | "default";
  /** The default value of an absent member. */
  readonly value?: unknown;
  /** Whether the member is encoded even when it has its default value. */
  readonly always?: boolean | undefined;
}

export interface MessageSchema {
  readonly type: string;
  /** The bytes `{"type":"…"` that start the message in canonical encoding. */
  readonly start: Uint8Array;
  readonly members: readonly JsonMember[];
}

/** The default of a list. Frozen, because defaults are shared by all messages. */
export const NONE: readonly never[] = Object.freeze([]);
export const TEXT: JsonShape = { kind: "text" };
/** Bytes, as base64. */
export const BYTES: JsonShape = { kind: "bytes" };
export const BOOL: JsonShape = { kind: "bool" };
export const JSON_VALUE: JsonShape = { kind: "json" };
/** An integer of 16 bits. */
export const U16: JsonShape = { kind: "uint", max: 0xffff };
/** An integer of 32 bits. */
export const U32: JsonShape = { kind: "uint", max: 0xffff_ffff };
/** An integer of 64 bits, a `bigint`. */
export const U64: JsonShape = { kind: "u64" };
/** A signed integer of 64 bits, a `bigint`. */
export const I64: JsonShape = { kind: "i64" };

/** A string enum with these values. */
export function word(...words: readonly string[]): JsonShape {
  return { kind: "word", words };
}

export function list(of: JsonShape): JsonShape {
  return { kind: "list", of };
}

export function object(...members: readonly JsonMember[]): JsonShape {
  return { kind: "object", members };
}

const texts = new TextEncoder();

function member(
  name: string,
  shape: JsonShape,
  presence: JsonMember["presence"],
  fallback: Pick<JsonMember, "value" | "always"> = {},
): JsonMember {
  const lead = texts.encode(`,"${name}":`);
  const firstLead = texts.encode(`"${name}":`);
  const { value, always } = fallback;
  // Give all members the same hidden class, so that the codec's property reads stay fast.
  return { name, lead, firstLead, shape, presence, value, always };
}

export function required(name: string, shape: JsonShape): JsonMember {
  return member(name, shape, "required");
}

/** A member that is left out when unset. */
export function optional(name: string, shape: JsonShape): JsonMember {
  return member(name, shape, "optional");
}

/** A member that is always written, as `null` when unset. */
export function nullable(name: string, shape: JsonShape): JsonMember {
  return member(name, shape, "nullable");
}

/** A member that must always be present, but may be `null`. */
export function present(name: string, shape: JsonShape): JsonMember {
  return member(name, shape, "present");
}

/** A member that is always written and has a default for readers. */
export function defaulted(name: string, shape: JsonShape, value: unknown): JsonMember {
  return member(name, shape, "default", { value, always: true });
}

/** A member that is omitted when it has its default value. */
export function omitted(name: string, shape: JsonShape, value: unknown): JsonMember {
  return member(name, shape, "default", { value, always: false });
}

export function message(type: string, ...members: readonly JsonMember[]): MessageSchema {
  return { type, start: texts.encode(`{"type":"${type}"`), members };
}
