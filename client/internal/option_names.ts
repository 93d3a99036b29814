// Catches misspelled options, which JavaScript would ignore (spec/client.md §16). Rule: an unknown
// option never fails a call; each client warns about it once and names the nearest known one.

import { didYouMean } from "./nearest.ts";

/** Every option name of `Options`; a nested table checks the names inside that option. */
export type Known<Options> = {
  readonly [Name in keyof Options]-?: true | Known<NonNullable<Options[Name]>>;
};

/** Maximum warnings per client; bounds memory and output if a program passes data as options. */
const MAX_WARNINGS = 100;

/** Checks the options passed to one client. */
export class OptionNames {
  readonly #warn: (message: string) => void;
  readonly #warned = new Set<string>();

  constructor(warn: (message: string) => void) {
    this.#warn = warn;
  }

  /** Warns about each name in `options` that is not in `known`. */
  check<Options>(operation: string, options: Options, known: NoInfer<Known<Options>>): void {
    this.#check(operation, options, known as Record<string, unknown>, "");
  }

  /** Warns once that an option has no effect; `advice` is appended. */
  warnOnce(message: string, advice: () => string = () => ""): void {
    if (this.#warned.has(message) || this.#warned.size >= MAX_WARNINGS) return;
    this.#warned.add(message);
    this.#warn(message + advice());
  }

  #check(operation: string, options: unknown, known: Record<string, unknown>, path: string): void {
    if (typeof options !== "object") return;
    for (const name in options) {
      const nested = known[name] as true | Record<string, unknown> | undefined;
      if (nested === true) continue;
      const value = (options as Record<string, unknown>)[name];
      if (nested !== undefined) this.#check(operation, value, nested, `${path}${name}.`);
      else if (value !== undefined) {
        const message = `${operation} ignores the unknown option ${path}${name}`;
        this.warnOnce(message, () => didYouMean(name, Object.keys(known)));
      }
    }
  }
}

/** Emits a process warning about API misuse; used when there is no logger. */
export function printWarning(message: string): void {
  // Use the global instead of an import: the admin client also runs in browsers, which have no
  // `process`.
  const runtime = globalThis as { process?: { emitWarning?(text: string, type: string): void } };
  runtime.process?.emitWarning?.(message, "FelixWarning");
}
