// Notices when a handler asks for something that the copy of a step's error lacks (spec/jobs.md
// §8). Rule: only a read by name is noticed. What the copy lacks is not enumerable, so code that
// logs, clones or serializes the copy never meets it.

import { isPlain } from "../../internal/realm.ts";

/** What one copy lacks. */
export interface Gaps {
  /** The names of members, at any depth, that the original may have had. */
  readonly omits: readonly string[];
  /** Whether a member that is stored as `value` may have been longer in the original. */
  isShortened(name: string, value: unknown): boolean;
  /** Set if the class is uncertain: whether `instanceof` is still right for `prototype`. */
  readonly isRightFor?: ((prototype: object) => boolean) | undefined;
}

/** Methods that describe an error for a log. */
const DESCRIBERS = ["toJSON", "toString", Symbol.for("nodejs.util.inspect.custom")];
/** Members that the runtime and loggers read by name, of any error. */
const PROBED = ["name", "message", "stack", "cause", "errors", "constructor", "then", "toJSON"];
const ORDINARY = { writable: true, enumerable: true, configurable: true };

/** The watched copies whose class is uncertain. */
const uncertain = new Map<unknown, (testedPrototype: object) => void>();
const inserted = new WeakSet<object>();
let isQuiet = false;

/** Runs `read`, whose looks at a copy are not the handler's. */
export function unwatched<Value>(read: () => Value): Value {
  const before = isQuiet;
  isQuiet = true;
  try {
    return read();
  } finally {
    isQuiet = before;
  }
}

/** Whether a watch has put `prototype` between a copy and its class. */
export function isInserted(prototype: object): boolean {
  return inserted.has(prototype);
}

/**
 * `instanceof` for `Error` and its subclasses, installed only while a run has a copy of uncertain
 * class. The copy cannot see which class it is tested for, and `instanceof Error` must not count.
 */
function hasInstance(this: { readonly prototype: object }, value: unknown): boolean {
  uncertain.get(value)?.(this.prototype);
  return Function.prototype[Symbol.hasInstance].call(this, value);
}

/** Watches the copy of one error, with its causes, until `end`. */
export class ErrorWatch {
  /** The first thing that the handler has looked at and the copy lacks, for a message. */
  lookedAt: string | undefined;
  readonly #errors: Error[] = [];
  #isListing = false;

  /** Watches the members and the class of `error`. */
  error(error: Error, gaps: Gaps): void {
    const { isRightFor } = gaps;
    const real = Object.getPrototypeOf(error);
    const holder = Object.create(real);
    this.#members(error, holder, gaps);
    if (gaps.omits.includes("toJSON")) quieten(holder, "toJSON", ownMembers);
    if (Object.getOwnPropertyNames(holder).length > 0) {
      for (const name of DESCRIBERS) quieten(holder, name, real[name]);
      // No logger lists a prototype's members, but a copy of a known class must keep its prototype.
      if (isRightFor === undefined) {
        this.#adopt(error, holder);
      } else {
        inserted.add(holder);
        Object.setPrototypeOf(error, holder);
      }
    }
    if (isRightFor === undefined) return;
    this.#errors.push(error);
    uncertain.set(error, (tested) => {
      if (!isRightFor(tested)) this.#look("its class");
    });
    if (Object.hasOwn(Error, Symbol.hasInstance)) return;
    Reflect.defineProperty(Error, Symbol.hasInstance, { value: hasInstance, configurable: true });
  }

  /** Returns what to throw for a partial copy of a value that is no error. */
  thrown(value: unknown, gaps: Gaps): unknown {
    // Text cannot be watched.
    if (typeof value === "string") this.#look("its whole text");
    const copy = value === undefined ? {} : value;
    this.#data(copy, gaps);
    return copy;
  }

  end(): void {
    for (const error of this.#errors.splice(0)) uncertain.delete(error);
    if (uncertain.size > 0 || Error[Symbol.hasInstance] !== hasInstance) return;
    Reflect.deleteProperty(Error, Symbol.hasInstance);
  }

  /**
   * Makes the members of `holder` hidden members of `error`. They stand between two markers, which
   * only code that lists all members reads, so that its reads in between are no looks.
   */
  #adopt(error: Error, holder: object): void {
    const mark = (name: string, isListing: boolean): void => {
      const get = (): undefined => {
        this.#isListing = isListing;
        // A logger may stop before the second marker.
        if (isListing) queueMicrotask(() => this.#isListing = false);
      };
      Object.defineProperty(error, name, { get, configurable: true });
    };
    // The markers are first and last in a sorted list too.
    mark("!felix", true);
    for (const name of Reflect.ownKeys(holder)) {
      // An index is that of a nested array, and would be listed before the first marker.
      if (Object.hasOwn(error, name) || /^\d+$/.test(String(name))) continue;
      Object.defineProperty(error, name, { ...Object.getOwnPropertyDescriptor(holder, name) });
    }
    mark("~felix", false);
  }

  #look(what: string): void {
    if (!isQuiet && !this.#isListing) this.lookedAt ??= what;
  }

  #data(value: unknown, gaps: Gaps): void {
    if (Array.isArray(value)) {
      for (const each of value) this.#data(each, gaps);
    } else if (typeof value === "object" && value !== null && isPlain(value)) {
      this.#members(value, value, gaps);
      // Given a list of names, `JSON.stringify` would read those in every nested object.
      if (!("toJSON" in value)) quieten(value, "toJSON", ownMembers);
    }
  }

  /** Gives `holder` a watched member for each that `copy` lacks, or has only a part of. */
  #members(copy: object, holder: object, gaps: Gaps): void {
    const lacking = new Map<string, unknown>();
    for (const name of gaps.omits) if (!(name in copy)) lacking.set(name, undefined);
    for (const [name, value] of Object.entries(copy)) {
      this.#data(value, gaps);
      if (isPartOf(name, value, gaps)) lacking.set(name, value);
    }
    for (const [name, value] of lacking) {
      if (PROBED.includes(name) && (copy !== holder || value === undefined)) continue;
      Reflect.deleteProperty(copy, name);
      Object.defineProperty(holder, name, {
        configurable: true,
        get: () => {
          this.#look(`its member "${name}"`);
          return value;
        },
        set: (value) => Object.defineProperty(copy, name, { value, ...ORDINARY }),
      });
    }
  }
}

/** Whether a member is shortened, or is an array with such an element. */
function isPartOf(name: string, value: unknown, gaps: Gaps): boolean {
  if (!Array.isArray(value)) return gaps.isShortened(name, value);
  return value.some((each, at) => isPartOf(`${at}`, each, gaps));
}

function ownMembers(this: object): object {
  return { ...this };
}

/** Gives `holder` a `method`, if there is one, whose reads are not the handler's. */
function quieten(holder: object, name: string | symbol, method: unknown): void {
  if (typeof method !== "function") return;
  const value = function (this: unknown, ...args: unknown[]): unknown {
    return unwatched(() => method.apply(this, args));
  };
  Object.defineProperty(holder, name, { value, ...ORDINARY, enumerable: false });
}
