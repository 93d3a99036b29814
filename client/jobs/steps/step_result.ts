// A step's result as it is stored (spec/jobs.md §8). What JSON cannot carry, but the client's own
// calls return, is replaced by plain data, and a mark in the entry says where. Rule: a result
// without such values is stored as the queue's codec encodes it, and has no marks.

import { base64Length, decodeBase64, encodeBase64 } from "@felix/wire";
import { InvalidArgumentError } from "../../errors/classes.ts";
import { fromUtf8 } from "../../internal/bytes.ts";
import { isBytes, isMap, isPlain } from "../../internal/realm.ts";
import { withReaders } from "../../internal/stored_block.ts";
import type { FelixEvent } from "../../subscribe/event.ts";
import { restoredData, storedData, TYPED_MAP } from "../../values/outcome.ts";
import { encode, JSON_CODEC } from "../../values/codec.ts";
import type { JobCodec } from "../../values/value_types.ts";
import type { ResultMark, StepEntry } from "../step_format.ts";

const OPERATION = "job.step";
/** Deeper values are left to the codec, which refuses a circular one. */
const MAX_DEPTH = 64;
const RECORD_FIELDS = [
  "tenant",
  "namespace",
  "stream",
  "shard",
  "offset",
  "attempts",
  "skippedBefore",
  "droppedBefore",
  "publisher",
  "isNull",
  "subject",
  "recordKey",
  "headers",
  "payload",
] as const;
const encoder = new TextEncoder();

/** How one type of value is stored. */
export interface Form {
  /** The plain data that stands for `value`; `undefined` if it is of another type. */
  store(value: object): unknown;
  restore(stored: never): unknown;
}

/** Forms by the name that their marks have. */
export type Forms = Readonly<Record<string, Form>>;

/** The forms that need no client to be restored. */
export const DATA_FORMS: Forms = {
  bytes: {
    store(value) {
      if (!isBytes(value)) return undefined;
      const text = new Uint8Array(base64Length(value.length));
      encodeBase64(value, text, 0);
      return fromUtf8(text);
    },
    restore: (text: string) => decodeBase64(encoder.encode(text), 0, text.length),
  },
  // What `getMany` returns.
  values: {
    store(value) {
      if (!isMap(value)) return undefined;
      const entries = [...value];
      const fits = entries.every(([key, each]) => typeof key === "string" && isBytes(each));
      return fits || TYPED_MAP in value ? entries : undefined;
    },
    restore: (entries: [string, Uint8Array][]) => new Map(entries),
  },
  // A cache's entry, or the state of a commit.
  entry: {
    store(value) {
      const isEntry = hasMethod(value, "text") && "value" in value && "version" in value;
      if (!isEntry || typeof (value.version ?? 0n) !== "bigint") return undefined;
      return { ...value, ...storedData(value), text: undefined };
    },
    restore: (entry: { value: Uint8Array | null }) =>
      restoredData(
        { ...entry, text: () => entry.value && fromUtf8(entry.value) },
      ),
  },
  // A record of a page, a subscription or a group.
  record: {
    store(value) {
      if (!hasMethod(value, "text") || !hasMethod(value, "header")) return undefined;
      const record = value as FelixEvent & { readonly attempts?: number };
      if (!isBytes(record.payload)) return undefined;
      return {
        ...Object.fromEntries(RECORD_FIELDS.map((name) => [name, record[name]])),
        ...storedData(record),
        time: record.time?.getTime(),
        producerTime: record.producerTime?.getTime(),
      };
    },
    restore(
      { time, producerTime, ...fields }:
        & Pick<FelixEvent, "payload" | "headers" | "recordKey">
        & { time?: number; producerTime?: number },
    ) {
      return restoredData(withReaders({
        ...fields,
        recordKey: fields.recordKey,
        time: time === undefined ? undefined : new Date(time),
        ...producerTime !== undefined && { producerTime: new Date(producerTime) },
      }));
    },
  },
};

function hasMethod(value: object, name: string): boolean {
  return typeof Reflect.get(value, name) === "function";
}

/** Replaces the values of `forms` in one result, and copies only what contains them. */
class Flattener {
  /** Inner values come first, which is the order in which they are restored. */
  readonly marks: ResultMark[] = [];
  /** The class of the first value that JSON turns into `{}`. */
  lost: string | undefined;
  readonly #forms: Forms;
  readonly #path: string[] = [];

  constructor(forms: Forms) {
    this.#forms = forms;
  }

  flatten(value: unknown): unknown {
    if (typeof value !== "bigint" && (typeof value !== "object" || value === null)) return value;
    // A value that has chosen its own JSON, such as a `Date`, comes back as that.
    if (hasMethod(Object(value), "toJSON")) return value;
    if (typeof value === "bigint") return this.#marked("bigint", `${value}`);
    if (this.#path.length > MAX_DEPTH) throw new RangeError("is circular or too deep");
    if (Array.isArray(value)) return this.#members(value);
    for (const type in this.#forms) {
      const stored = this.#forms[type]!.store(value);
      if (stored !== undefined) return this.#marked(type, this.flatten(stored));
    }
    if (!isPlain(value) && Object.keys(value).length === 0) {
      this.lost ??= value.constructor?.name ?? "class";
    }
    return this.#members(value);
  }

  #members(value: object): object {
    let copy: object | undefined;
    for (const [name, member] of Object.entries(value)) {
      this.#path.push(name);
      const flat = this.flatten(member);
      this.#path.pop();
      if (Object.is(flat, member)) continue;
      copy ??= Array.isArray(value) ? [...value] : { ...value };
      Reflect.set(copy, name, flat);
    }
    return copy ?? value;
  }

  #marked(type: string, stored: unknown): unknown {
    this.marks.push([type, ...this.#path]);
    return stored;
  }
}

/** The members of a step's entry that hold its result. */
type StoredResult = Pick<StepEntry, "data" | "marks">;

/**
 * Encodes the result of the step `name`; `warn` receives what is lost of it.
 * @throws {InvalidArgumentError} with the reason `step_result`
 */
export function encodeResult(
  codec: JobCodec,
  forms: Forms,
  step: { readonly name: string; readonly value: unknown },
  warn: (message: string) => void,
): StoredResult {
  const about = `the result of the step "${step.name}"`;
  try {
    const flattener = new Flattener(forms);
    const result = codec === JSON_CODEC
      ? flattened(codec, flattener, step.value)
      : encodedByOwn(codec, flattener, step.value);
    if (flattener.lost !== undefined) {
      warn(`${about} has a ${flattener.lost}, which is stored as {}: return plain data instead`);
    }
    return result;
  } catch (cause) {
    const message = `${about} ${(cause as Error).message}`;
    const detail = { reason: "step_result" };
    throw new InvalidArgumentError({ message, operation: OPERATION, detail, cause });
  }
}

function flattened(codec: JobCodec, flattener: Flattener, value: unknown): StoredResult {
  let flat: unknown;
  try {
    flat = flattener.flatten(value);
  } catch {
    // The codec may still take it, and otherwise says why not.
    return { data: encode(codec, value, OPERATION) };
  }
  const { marks } = flattener;
  return { data: encode(codec, flat, OPERATION), ...marks.length > 0 && { marks } };
}

/** A program's own codec decides what a value becomes, unless it refuses the value. */
function encodedByOwn(codec: JobCodec, flattener: Flattener, value: unknown): StoredResult {
  let result: StoredResult;
  try {
    result = { data: encode(codec, value, OPERATION) };
  } catch {
    result = flattened(codec, flattener, value);
  }
  // A result that cannot be decoded would fail every later run.
  decodeResult(codec, DATA_FORMS, result);
  return result;
}

/** The inverse of `encodeResult`. A value whose form is not among `forms` stays plain data. */
export function decodeResult(codec: JobCodec, forms: Forms, stored: StoredResult): unknown {
  const { data, marks } = stored;
  const value = data?.length ? codec.decode(data) : undefined;
  if (marks === undefined) return value;
  const root = { value };
  for (const [type, ...path] of marks) {
    let holder: object = root;
    let name = "value";
    for (const next of path) {
      holder = ownMember(holder, name) as object;
      name = next;
    }
    const plain = ownMember(holder, name) as never;
    if (type === "bigint") Reflect.set(holder, name, BigInt(plain));
    else if (Object.hasOwn(forms, type)) Reflect.set(holder, name, forms[type]!.restore(plain));
  }
  return root.value;
}

/** Follows a mark only through the result itself, so that no mark can reach a prototype. */
function ownMember(holder: object, name: string): unknown {
  if (Object.hasOwn(holder, name)) return Reflect.get(holder, name);
  throw new RangeError(`cannot be decoded: it lacks the member "${name}"`);
}
