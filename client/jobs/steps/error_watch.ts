// Notices when a handler looks at something that the copy of a step's error lacks (spec/jobs.md
// §8). Rule: watching changes no answer, and the copy stays a native error.

/** What one copy lacks. */
export interface Gaps {
  /** Whether a member that reads as `value` may have been something else in the original. */
  lacks(name: string, value: unknown): boolean;
  /** Set if the class is uncertain: whether `instanceof` is still right for `prototype`. */
  readonly isRightFor?: ((prototype: object) => boolean) | undefined;
}

const INSPECT = Symbol.for("nodejs.util.inspect.custom");
/** Members that the runtime reads of any value that it awaits or serializes. */
const PROBED = ["then", "toJSON"];

/** The watched copies whose class is uncertain. */
const uncertain = new Map<unknown, (prototype: object) => boolean>();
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
  const test = () => Function.prototype[Symbol.hasInstance].call(this, value);
  return uncertain.get(value)?.(this.prototype) ? unwatched(test) : test();
}

/** What `toJSON` returns for a copy. That is for a log, so it does not count as a look. */
function serialized(copy: object, { toJSON }: { toJSON?: () => unknown }): unknown {
  return unwatched(() => JSON.parse(JSON.stringify(toJSON?.call(copy) ?? { ...copy })));
}

/** Watches the copy of one error, with its causes, until `end`. */
export class ErrorWatch {
  /** The first thing that the handler has looked at and the copy lacks, for a message. */
  lookedAt: string | undefined;
  readonly #errors: Error[] = [];

  /** Watches the members and the class of `error`. `plain` builds a copy for `console.log`. */
  error(error: Error, gaps: Gaps, plain: () => unknown): void {
    for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(error))) {
      if (name === "stack") continue;
      const value = name === "cause" ? member.value : this.#data(member.value, gaps);
      const set = (value: unknown) => Object.defineProperty(error, name, { ...member, value });
      if (!gaps.lacks(name, value)) set(value);
      else {Object.defineProperty(error, name, {
          get: () => (this.#look(`its member "${name}"`), value),
          set,
        });}
    }
    const prototype = this.#prototype(Object.getPrototypeOf(error), gaps, plain);
    inserted.add(prototype);
    Object.setPrototypeOf(error, prototype);
    if (gaps.isRightFor === undefined) return;
    this.#errors.push(error);
    uncertain.set(error, gaps.isRightFor);
    if (Object.hasOwn(Error, Symbol.hasInstance)) return;
    Reflect.defineProperty(Error, Symbol.hasInstance, { value: hasInstance, configurable: true });
  }

  /** Returns what to throw for a partial copy of a value that is no error. */
  thrown(value: unknown, gaps: Gaps): unknown {
    // Text cannot be watched.
    if (typeof value === "string") this.#look("its whole text");
    if (value !== undefined) return this.#data(value, gaps);
    const nothing = { lacks: () => true, isRightFor: () => false };
    return Object.create(this.#prototype(Object.prototype, nothing, () => ({})));
  }

  end(): void {
    for (const error of this.#errors.splice(0)) uncertain.delete(error);
    if (uncertain.size > 0 || Error[Symbol.hasInstance] !== hasInstance) return;
    Reflect.deleteProperty(Error, Symbol.hasInstance);
  }

  #look(what: string): void {
    if (!isQuiet) this.lookedAt ??= what;
  }

  /** A prototype in front of `real` that sees tests of the class, and reads of absent members. */
  #prototype(real: object, gaps: Gaps, plain: () => unknown): object {
    const [traps, isUncertain] = [this.#traps(gaps), gaps.isRightFor !== undefined];
    return new Proxy(Object.create(real), {
      ...traps,
      getPrototypeOf: () => (isUncertain && this.#look("its class"), real),
      get: (target, name, receiver) => {
        if (name === "constructor" && isUncertain) this.#look("its class");
        if (name === "toJSON" && (name in real || gaps.lacks(name, undefined))) {
          return () => serialized(receiver, real);
        }
        if (name !== INSPECT) return traps.get(target, name, receiver);
        // The runtime reads `constructor` between getting this function and calling it.
        const { lookedAt } = this;
        return () => (this.lookedAt = lookedAt, plain());
      },
    });
  }

  #data(value: unknown, gaps: Gaps): unknown {
    if (typeof value !== "object" || value === null) return value;
    if (!Array.isArray(value) && Object.getPrototypeOf(value) !== Object.prototype) return value;
    for (const [name, each] of Object.entries(value)) {
      Object.defineProperty(value, name, { value: this.#data(each, gaps) });
    }
    return new Proxy(value, this.#traps(gaps));
  }

  #traps(gaps: Gaps): Required<Pick<ProxyHandler<object>, "get" | "has">> {
    const seen = (name: string | symbol, value: unknown): unknown => {
      if (typeof name === "string" && !PROBED.includes(name) && gaps.lacks(name, value)) {
        this.#look(`its member "${name}"`);
      }
      return value;
    };
    return {
      get: (target, name, receiver) => seen(name, Reflect.get(target, name, receiver)),
      has: (target, name) => name in target || (seen(name, undefined), false),
    };
  }
}
