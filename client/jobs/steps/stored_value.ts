// Encodes two values that bypass a queue's codec: a step's error and a schema's output.
// Encoding never throws. What cannot be stored is left out, and the copy is marked as partial.

import * as classes from "../../errors/classes.ts";
import { FelixError } from "../../errors/felix_error.ts";
import { fromUtf8 } from "../../internal/bytes.ts";
import type { ErrorClass } from "../queue_types.ts";
import { isDate, isError, isPlain } from "../../internal/realm.ts";
import { type ErrorWatch, type Gaps, isInserted, unwatched } from "./error_watch.ts";

/** Limits for one error: levels of causes and of members, and characters of one member as JSON. */
const ERROR = { causes: 3, members: 32, depth: 2, length: 1000, messageLength: 4096 };
const TAG = "felix:type";
const BUILT_IN = "";
/** Minifiers make names this short, and give them to other classes in the next build. */
const MINIFIED = /^.{0,3}$/;
/** Matches `name = "X"` in a class's source, and a compiler's `define(this, "name", "X")`. */
const LABEL = /(?:(?:this\.|[{};\s])name\s*=|\(this,\s*["'`]name["'`],)\s*["'`]([^"'`]+)/;
const encoder = new TextEncoder();

interface StoredError {
  /** The names of the error's class and its superclasses; absent if another value was thrown. */
  readonly classes?: string[];
  /** For each of `classes`, what identifies it after minification; absent before 0.5.0. */
  readonly marks?: ClassMark[];
  readonly members: Record<string, unknown>;
  readonly cause?: StoredError;
  /** Those of an `AggregateError`. */
  readonly errors?: StoredError[];
  readonly isPartial?: true;
  /**
   * The names of the members, at any depth, that were cut or that come from a class. It is absent
   * if they are too many, and before 0.6.0.
   */
  readonly omits?: string[];
}

/** What identifies an error class, besides its own name, which a minifier changes. */
interface ClassMark {
  /** The text that the class assigns to `name`. */
  readonly label?: string | undefined;
  /** Its place in the worker's `errors`, as `INDEX/LENGTH`; or `BUILT_IN`. */
  readonly place?: string | undefined;
}

interface KnownClass extends ClassMark {
  readonly name: string;
  readonly prototype: object;
}

/** Copies plain data to JSON, with tags for dates and big integers. */
class Copier {
  /** The names of the members that were left out or shortened. */
  readonly cut = new Set<string>();
  #valuesLeft: number;

  constructor(maxValues = Infinity) {
    this.#valuesLeft = maxValues;
  }

  get isPartial(): boolean {
    return this.cut.size > 0;
  }

  copy(value: unknown, depth: number, name = ""): unknown {
    if (this.#valuesLeft-- <= 0) depth = 0;
    if (typeof value === "bigint") return { [TAG]: "bigint", text: `${value}` };
    if (isDate(value)) return { [TAG]: "Date", text: value.toJSON() };
    if (value === null || !["object", "function", "symbol"].includes(typeof value)) return value;
    if (depth > 0 && Array.isArray(value)) {
      return value.map((each, at) => this.copy(each, depth - 1, `${at}`));
    }
    if (depth > 0 && isPlain(value!)) {
      const members = Object.entries(value!);
      return Object.fromEntries(
        members.map(([name, each]) => [name, this.copy(each, depth - 1, name)]),
      );
    }
    this.cut.add(name);
    return undefined;
  }
}

/** An exact copy of `value`, however deep; `undefined` unless it is plain data that is short. */
function wholeCopy(value: unknown, maxLength: number): unknown {
  try {
    const copier = new Copier(maxLength / 2);
    const copy = copier.copy(value, 32);
    return copier.isPartial || JSON.stringify(copy).length > maxLength ? undefined : copy;
  } catch {
    return undefined;
  }
}

/** Encodes plain data; `undefined` if it holds anything else. */
export function encodeValue(value: unknown): Uint8Array | undefined {
  try {
    const copier = new Copier();
    const text = JSON.stringify(copier.copy(value, 32));
    return copier.isPartial || text === undefined ? undefined : encoder.encode(text);
  } catch {
    return undefined;
  }
}

/** The inverse of `encodeValue`. @throws {SyntaxError} */
export function decodeValue(bytes: Uint8Array): unknown {
  return JSON.parse(fromUtf8(bytes), (_, value) => {
    const type = value?.[TAG];
    return type === "Date" ? new Date(value.text) : type === "bigint" ? BigInt(value.text) : value;
  });
}

/** Stores errors, and rebuilds them with the classes that one worker knows. */
export class StoredErrors {
  readonly #known = new Map<object, KnownClass>();
  /** A copy that is thrown again is stored under its original class, which remains unknown. */
  readonly #standIns = new WeakMap<object, KnownClass>();
  readonly #onUnlisted: (name: string) => void;

  /** `onUnlisted` is called once for each stored class that another process could not rebuild. */
  constructor(listed: readonly ErrorClass[], onUnlisted: (name: string) => void) {
    const builtIn = [Error, AggregateError, DOMException, RangeError, ReferenceError, SyntaxError];
    const named = [...builtIn, TypeError, URIError].map((each) => [each.name, each] as const);
    for (const [name, { prototype }] of [...named, ...Object.entries({ FelixError, ...classes })]) {
      this.#known.set(prototype, { name, prototype, place: BUILT_IN });
    }
    for (const [at, { prototype }] of listed.entries()) {
      if (!this.#known.has(prototype)) this.#learn(prototype, `${at}/${listed.length}`);
    }
    this.#onUnlisted = onUnlisted;
  }

  encode(thrown: unknown): Uint8Array {
    try {
      return encoder.encode(JSON.stringify(unwatched(() => this.#describe(thrown, ERROR.causes))));
    } catch {
      return encoder.encode(JSON.stringify({ classes: [], members: {}, isPartial: true }));
    }
  }

  /**
   * Rebuilds an error. `isExact` is false if a handler might tell it from the original; `watch`
   * then notices whether it does.
   */
  decode(bytes: Uint8Array, watch?: ErrorWatch): { error: unknown; isExact: boolean } {
    let isExact = true;
    const rebuild = (stored: StoredError, watch?: ErrorWatch): unknown => {
      const { classes: names, marks, members, cause, errors, isPartial } = stored;
      isExact &&= !isPartial;
      if (names === undefined) {
        const { value } = members;
        return isPartial && watch ? watch.thrown(value, this.#gapsOf(stored, true)) : value;
      }
      const { name, message, stack, ...rest } = members as Record<string, string>;
      const found = names.map((each, at) =>
        this.#find(each, marks?.[at], at === 0 ? name : undefined)
      );
      const isCertain = found[0]?.isCertain ?? false;
      isExact &&= isCertain;
      const nearest = found.find(Boolean)?.prototype ?? Error.prototype;
      const [className] = names;
      const isUnknown = className !== undefined && found[0] === undefined;
      const prototype = isUnknown ? this.#standIn(className, marks?.[0], nearest) : nearest;
      const error = nearest === DOMException.prototype
        ? new DOMException(message, name)
        : new Error(message);
      Object.setPrototypeOf(error, prototype);
      const hidden = {
        name,
        stack,
        ...cause && { cause: rebuild(cause, watch) },
        ...errors && { errors: errors.map((each) => rebuild(each, watch)) },
      };
      for (const [key, value] of Object.entries({ ...hidden, ...rest })) {
        const enumerable = !(key in hidden);
        Object.defineProperty(error, key, {
          value,
          enumerable,
          writable: true,
          configurable: true,
        });
      }
      if (isCertain && !isPartial) return error;
      watch?.error(error, this.#gapsOf(stored, isCertain));
      return error;
    };
    return { error: rebuild(decodeValue(bytes) as StoredError, watch), isExact };
  }

  /** The prototype of an empty subclass of `parent`, with the name of a class that is not known. */
  #standIn(name: string, mark: ClassMark | undefined, parent: object): object {
    const standIn = class extends (parent.constructor as ErrorConstructor) {};
    Object.defineProperty(standIn, "name", { value: name });
    const prototype = Object.setPrototypeOf(standIn.prototype, parent);
    this.#standIns.set(prototype, { ...mark, name, prototype });
    return prototype;
  }

  #gapsOf({ classes = [], marks, isPartial, omits }: StoredError, isCertain: boolean): Gaps {
    const mayBeCut = (name: string, value: unknown): boolean =>
      typeof value === "string"
        ? value.length === ERROR.length || value.length === ERROR.messageLength
        // JSON has `null` for what was cut from an array.
        : value === null && /^\d+$/.test(name);
    // A listed class is found again, unless a minifier or a rename has changed its name.
    const findsListed = classes.length > 0 &&
      classes.every((name, at) =>
        this.#find(name, marks?.[at], undefined)?.isCertain ||
        (!MINIFIED.test(name) && marks?.[at]?.place === undefined)
      );
    return {
      omits: omits ?? [],
      isShortened: (name, value) =>
        isPartial === true && mayBeCut(name, value) && (omits?.includes(name) ?? true),
      isRightFor: isCertain ? undefined : (prototype) => {
        const place = this.#known.get(prototype)?.place;
        return place === BUILT_IN || (place !== undefined && findsListed);
      },
    };
  }

  #describe(thrown: unknown, causes: number): StoredError {
    const copier = new Copier();
    const { cut } = copier;
    /** The first of `all` that may be stored; the others are noted as cut. */
    const first = (all: [string, unknown][], fits = (_: [string, unknown]) => true) => {
      const kept = all.filter(fits).slice(0, ERROR.members);
      for (const each of all) if (!kept.includes(each)) cut.add(each[0]);
      return kept;
    };
    const member = (name: string, value: unknown, maxLength = ERROR.length): unknown => {
      const copy = wholeCopy(value, maxLength) ?? copier.copy(value, ERROR.depth, name);
      if ((JSON.stringify(copy)?.length ?? 0) <= maxLength) return copy;
      cut.add(name);
      if (typeof copy === "string") return copy.slice(0, maxLength);
      if (Array.isArray(copy)) return undefined;
      // Keep the short members of a large one, such as the status of a response.
      const isShort = (each: [string, unknown]) => JSON.stringify(each).length < 100;
      return Object.fromEntries(first(Object.entries(copy!), isShort));
    };
    const gaps = (inherited: readonly string[]): Pick<StoredError, "isPartial" | "omits"> => {
      const omits = [...new Set([...cut, ...inherited])].filter((name) => name !== "constructor");
      const fits = JSON.stringify(omits).length <= ERROR.length;
      return { ...copier.isPartial && { isPartial: true }, ...fits && { omits } };
    };
    if (!isError(thrown)) {
      const value = member("", thrown);
      return { members: { value }, ...gaps(value === undefined ? memberNamesOf(thrown) : []) };
    }
    const { name, message, stack, cause, ...rest } = thrown;
    const all = Object.entries({ name, ...gettersOf(thrown), ...rest });
    const members = Object.fromEntries([
      ...first(all).map(([key, value]) => [key, member(key, value)]),
      ["message", member("message", message, ERROR.messageLength)],
    ]);
    // An HTTP client's `response` is never plain data, but handlers branch on its body.
    for (const body of isPlain(Object(members["response"] ?? 0)) ? ["data", "body"] : []) {
      const { response } = thrown as { response?: Record<string, unknown> };
      const copy = wholeCopy(response?.[body], ERROR.length);
      if (copy !== undefined) members["response"][body] = copy;
    }
    const known = [...prototypesOf(thrown), Error.prototype].map((each) => this.#classOf(each));
    const classes = known.map(({ name }) => name);
    const isAggregate = classes.includes("AggregateError");
    const errors: unknown[] = isAggregate ? (thrown as AggregateError).errors : [];
    const kept = errors.slice(0, causes === ERROR.causes ? ERROR.members : 0);
    if (kept.length < errors.length) cut.add("errors");
    if (cause !== undefined && causes === 0) cut.add("cause");
    const own = known.filter(({ place }) => place !== BUILT_IN);
    return {
      classes,
      marks: known.map(({ label, place }) => ({ label, place })),
      members: { ...members, stack: stack?.slice(0, ERROR.length) },
      ...cause !== undefined && causes > 0 && { cause: this.#describe(cause, causes - 1) },
      ...isAggregate &&
        { errors: kept.map((each) => this.#describe(each, 0)) },
      ...gaps(own.flatMap(({ prototype }) => Object.getOwnPropertyNames(prototype))),
    };
  }

  #classOf(prototype: object): KnownClass {
    const known = this.#known.get(prototype) ?? this.#standIns.get(prototype);
    if (known !== undefined) return known;
    // Another realm has its own copies of the runtime's classes.
    const { name } = prototype.constructor;
    const twin = name in globalThis &&
      [...this.#known.values()].find((each) => each.place === BUILT_IN && each.name === name);
    if (twin) return twin;
    // A class that is declared inside a handler is a new one in every run; keep only the latest.
    const learned = this.#learn(prototype);
    const before = [...this.#known.values()].find((each) =>
      each !== learned && each.place === undefined && each.name === name &&
      each.label === learned.label
    );
    if (before === undefined) this.#onUnlisted(learned.label ?? name);
    else this.#known.delete(before.prototype);
    return learned;
  }

  #learn(prototype: object, place?: string): KnownClass {
    const { constructor } = prototype;
    const own = Object.getOwnPropertyDescriptor(prototype, "name");
    const label = typeof own?.value === "string"
      ? own.value
      : LABEL.exec(Function.prototype.toString.call(constructor))?.[1];
    const known = { name: constructor.name, prototype, label, place };
    this.#known.set(prototype, known);
    return known;
  }

  /** The class of a stored name and mark. It is certain if no other has that label or name. */
  #find(name: string, mark: ClassMark | undefined, errorName: string | undefined) {
    const isMinified = MINIFIED.test(name);
    const { label, place }: ClassMark = mark ?? { label: isMinified ? errorName : undefined };
    const all = [...this.#known.values()].filter((each) =>
      mark === undefined || (each.place === BUILT_IN) === (place === BUILT_IN)
    );
    const labelled = all.filter((each) => label !== undefined && each.label === label);
    const named = (labelled.length > 0 ? labelled : all).filter((each) => each.name === name);
    const sure = isMinified || named.length === 0 ? labelled : named;
    const guesses = sure.length > 0 || !isMinified ? sure : all.filter((each) => !each.label);
    const found = guesses.find((each) => place !== undefined && each.place === place) ??
      guesses.findLast((each) => each.name === name) ?? sure[0];
    return found && { prototype: found.prototype, isCertain: sure.length === 1 };
  }
}

/** The names of the members of a thrown instance of a class, such as a `Response`. */
function memberNamesOf(thrown: unknown): string[] {
  if (typeof thrown !== "object" || thrown === null) return [];
  const prototype = Object.getPrototypeOf(thrown) ?? {};
  return [...Object.keys(thrown), ...Object.getOwnPropertyNames(prototype)];
}

/** The values of the getters of an error's classes, which may read private fields. */
function gettersOf(error: Error): Record<string, unknown> {
  const values: Record<string, unknown> = {};
  for (const each of prototypesOf(error)) {
    for (const [name, { get }] of Object.entries(Object.getOwnPropertyDescriptors(each))) {
      try {
        if (get !== undefined) values[name] ??= get.call(error);
      } catch {
        // The copy's getter throws too.
      }
    }
  }
  return values;
}

/** The prototypes of an error's classes below `Error`, whose own prototype is a plain object. */
function* prototypesOf(error: Error): Generator<Error> {
  for (let each = error; !isPlain(each = Object.getPrototypeOf(each));) {
    if (!isInserted(each)) yield each;
  }
}
