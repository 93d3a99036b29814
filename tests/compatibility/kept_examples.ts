// Examples of compatible and incompatible changes. `deno task check` fails if an expected type
// error is missing.

import type { Grown, Kept, Named } from "./kept.ts";

type Options = Named<unknown, { limit?: number }>;
type Answer = Grown<"yes" | "no" | "later", "yes" | "no">;
type Item = Grown<{ type: "a"; n: number } | { type: "b" }, { type: "a"; n: number }>;
type Released = { ask: (question: string, options?: Options) => Answer; next: () => Item };

interface Good {
  ask(question: string, options?: { limit?: number; order?: string }): "yes" | "no" | "later";
  next(): { type: "a"; n: number; more: string } | { type: "b" };
}
interface AsksForMore extends Omit<Good, "ask"> {
  ask(question: string, options: { limit?: number }): "yes";
}
interface NeedsAnOption extends Omit<Good, "ask"> {
  ask(question: string, options?: { limit?: number; order: string }): "yes";
}
interface GivesLess extends Omit<Good, "next"> {
  next(): { type: "a" };
}

export type Checked = [
  Kept<Good, Released>,
  // @ts-expect-error an argument that could be left out
  Kept<AsksForMore, Released>,
  // @ts-expect-error an option that was not there
  Kept<NeedsAnOption, Released>,
  // @ts-expect-error an alternative has lost a member
  Kept<GivesLess, Released>,
  // @ts-expect-error a function is gone
  Kept<Omit<Good, "next">, Released>,
];
