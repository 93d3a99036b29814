// Helper types with which the type checker compares the API in `released/` to the current one.

/** Fails to compile unless the current type is assignable to the released one. */
export type Kept<Now extends Then, Then> = Now;

/**
 * Checks only that the type still exists. Its members are compared wherever a function, class or
 * constant uses it: inputs may require less than before, and outputs may have more.
 */
export type Named<_Now, Then> = Then;

/** Checks that a union type still exists, and allows it to have gained alternatives. */
export type Grown<Now, Then> = Then | Exclude<Now, Like<Then>>;

/** Matches any type with the same `type` or `op` tag as `Then`; without a tag, only `Then`. */
type Like<Then> = Then extends { readonly type: infer Tag } ? { readonly type: Tag }
  : Then extends { readonly op: infer Tag } ? { readonly op: Tag }
  : Then;

/** The source itself says `any`. */
// deno-lint-ignore no-explicit-any
export type DeclaredAny = any;

/**
 * A type that programs can neither import from Felix nor write by hand: a private class, a type of
 * another package, or a private type that Felix only gives out.
 */
export type Unexported<_Name extends string> = DeclaredAny;

/** A conditional or mapped type over a type parameter, which has no members until it is used. */
export type Computed = DeclaredAny;
