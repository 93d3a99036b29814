// Stores what no codec is meant for: the error of a step, and the output of a schema. Any value may
// be passed, so nothing here throws; what cannot be stored is left out, and reported.

import * as classes from "../../errors/classes.ts";
import { FelixError } from "../../errors/felix_error.ts";
import { fromUtf8 } from "../../internal/bytes.ts";
import type { ErrorClass } from "../queue_types.ts";
import { isDate, isError, isPlain } from "../../internal/realm.ts";

/** Limits for one error: levels of causes and of members, and characters of one member as JSON. */
const ERROR = { causes: 3, members: 32, depth: 2, length: 1000, messageLength: 4096 };
const TAG = "felix:type";
const encoder = new TextEncoder();

interface StoredError {
  /** The names of the error's class and its superclasses; absent if another value was thrown. */
  readonly classes?: string[];
  readonly members: Record<string, unknown>;
  readonly cause?: StoredError;
  /** Those of an `AggregateError`. */
  readonly errors?: StoredError[];
  readonly isPartial?: true;
}

/** Copies plain data to JSON, with tags for dates and big integers. */
class Copier {
  isPartial = false;

  copy(value: unknown, depth: number): unknown {
    if (typeof value === "bigint") return { [TAG]: "bigint", text: `${value}` };
    if (isDate(value)) return { [TAG]: "Date", text: value.toJSON() };
    if (value === null || !["object", "function", "symbol"].includes(typeof value)) return value;
    if (depth > 0 && Array.isArray(value)) return value.map((each) => this.copy(each, depth - 1));
    if (depth > 0 && isPlain(value!)) {
      const members = Object.entries(value!);
      return Object.fromEntries(members.map(([name, each]) => [name, this.copy(each, depth - 1)]));
    }
    this.isPartial = true;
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
  readonly #prototypes = new Map<string, object>();
  readonly #onUnlisted: (name: string) => void;

  /** `onUnlisted` is called once for each stored class that another process could not rebuild. */
  constructor(listed: readonly ErrorClass[], onUnlisted: (name: string) => void) {
    const builtIn = [Error, AggregateError, DOMException, RangeError, ReferenceError, SyntaxError];
    const own = [FelixError, ...Object.values(classes)];
    for (const { name, prototype } of [...builtIn, TypeError, URIError, ...own, ...listed]) {
      this.#prototypes.set(name, prototype);
    }
    this.#onUnlisted = onUnlisted;
  }

  encode(thrown: unknown): Uint8Array {
    try {
      return encoder.encode(JSON.stringify(this.#describe(thrown, ERROR.causes)));
    } catch {
      return encoder.encode(JSON.stringify({ classes: [], members: {}, isPartial: true }));
    }
  }

  /** Rebuilds an error. `isExact` is false if a handler might tell it from the original. */
  decode(bytes: Uint8Array): { error: unknown; isExact: boolean } {
    let isExact = true;
    const rebuild = (
      { classes: names, members, cause, errors, isPartial }: StoredError,
    ): unknown => {
      isExact &&= !isPartial && (names === undefined || this.#prototypes.has(names[0]!));
      if (names === undefined) return members["value"];
      const { name, message, stack, ...rest } = members as Record<string, string>;
      const known = names.find((each) => this.#prototypes.has(each)) ?? "Error";
      const error = known === "DOMException"
        ? new DOMException(message, name)
        : Object.setPrototypeOf(new Error(message), this.#prototypes.get(known)!);
      const hidden = {
        name,
        stack,
        ...cause && { cause: rebuild(cause) },
        ...errors && { errors: errors.map(rebuild) },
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
      return error;
    };
    return { error: rebuild(decodeValue(bytes) as StoredError), isExact };
  }

  #describe(thrown: unknown, causes: number): StoredError {
    const copier = new Copier();
    const member = (value: unknown, maxLength = ERROR.length): unknown => {
      const copy = copier.copy(value, ERROR.depth);
      if ((JSON.stringify(copy)?.length ?? 0) <= maxLength) return copy;
      copier.isPartial = true;
      if (typeof copy === "string") return copy.slice(0, maxLength);
      if (Array.isArray(copy)) return undefined;
      // Keep the short members of a large one, such as the status of a response.
      const isShort = ([name, each]: [string, unknown]) =>
        JSON.stringify([name, each]).length < 100;
      return Object.fromEntries(Object.entries(copy!).filter(isShort).slice(0, ERROR.members));
    };
    if (!isError(thrown)) {
      return { members: { value: member(thrown) }, ...copier.isPartial && { isPartial: true } };
    }
    const { name, message, stack, cause, ...rest } = thrown;
    const all = Object.entries({ name, ...gettersOf(thrown), ...rest });
    const members = Object.fromEntries([
      ...all.slice(0, ERROR.members).map(([key, value]) => [key, member(value)]),
      ["message", member(message, ERROR.messageLength)],
    ]);
    const classes = this.#classesOf(thrown);
    const isAggregate = classes.includes("AggregateError");
    const errors: unknown[] = isAggregate ? (thrown as AggregateError).errors : [];
    const kept = errors.slice(0, causes === ERROR.causes ? ERROR.members : 0);
    const isCut = all.length > ERROR.members || kept.length < errors.length ||
      (cause !== undefined && causes === 0);
    return {
      classes,
      members: { ...members, stack: stack?.slice(0, ERROR.length) },
      ...cause !== undefined && causes > 0 && { cause: this.#describe(cause, causes - 1) },
      ...isAggregate &&
        { errors: kept.map((each) => this.#describe(each, 0)) },
      ...(copier.isPartial || isCut) && { isPartial: true },
    };
  }

  #classesOf(error: Error): string[] {
    const names: string[] = [];
    for (const each of prototypesOf(error)) {
      const { name } = each.constructor;
      names.push(name);
      if (!this.#prototypes.has(name)) {
        this.#prototypes.set(name, each);
        this.#onUnlisted(name);
      }
    }
    return [...names, "Error"];
  }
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
  for (let each = error; !isPlain(each = Object.getPrototypeOf(each));) yield each;
}
