// How the types in `released/` are held to today's, by the type checker alone.

/** What a program was given: an error here says that today's code does not give it any more. */
export type Kept<Now extends Then, Then> = Now;

/**
 * A type that still has its name. What is in it is compared where a function, a class or a constant
 * takes or gives it: what is taken may ask for less than it did, and what is given may have more.
 */
export type Named<_Now, Then> = Then;

/** The same for a choice, which may have got new alternatives. */
export type Grown<Now, Then> = Then | Exclude<Now, Like<Then>>;

/** Whatever has the same tag; words and numbers are their own. */
type Like<Then> = Then extends { readonly type: infer Tag } ? { readonly type: Tag }
  : Then extends { readonly op: infer Tag } ? { readonly op: Tag }
  : Then;

/** `Omit` for a parent type. If the parent's members are unknown (`any`), so is the result. */
export type Without<Parent, Keys extends PropertyKey> = 0 extends 1 & Parent ? Parent
  : Omit<Parent, Keys>;
