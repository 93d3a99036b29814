// A step's result as it is stored (spec/jobs.md §8). What JSON cannot carry is replaced by plain
// data, and a mark in the entry says where. Rules: a result without such values has no marks, and
// no result fails its step: what cannot be stored throws when it is read.

import { base64Length, decodeBase64, encodeBase64 } from "@felix/wire";
import { InvalidArgumentError } from "../../errors/classes.ts";
import { describeError } from "../../groups/worker/describe_error.ts";
import { fromUtf8 } from "../../internal/bytes.ts";
import { isArrayBuffer, isBytes, isDate, isError, isMap, isSet } from "../../internal/realm.ts";
import { withReaders } from "../../internal/stored_block.ts";
import type { FelixEvent } from "../../subscribe/event.ts";
import { restoredData, storedData } from "../../values/outcome.ts";
import { encode, JSON_CODEC } from "../../values/codec.ts";
import { describeLoss, type Loss, lossIn, lossOfObject } from "../../values/json_losses.ts";
import type { JobCodec } from "../../values/value_types.ts";
import type { ResultMark, StepEntry } from "../step_format.ts";

const OPERATION = "job.step";
const MAX_REASON_LENGTH = 256;
/** The types of marks that a worker of 0.11.0 restores. It passes over any other. */
const FIRST_TYPES = ["bigint", "bytes", "values", "entry", "record", "job"];
/**
 * Leads to no member, so a worker of 0.11.0 fails its attempt with this text, instead of giving
 * its handler plain data where another run got a date or a set.
 */
const GUARD: ResultMark = ["guard", "(this step needs a worker of Felix 0.12.0 or later)"];
const VIEWS = [
  "Int8Array",
  "Uint8ClampedArray",
  "Int16Array",
  "Uint16Array",
  "Int32Array",
  "Uint32Array",
  "Float16Array",
  "Float32Array",
  "Float64Array",
  "BigInt64Array",
  "BigUint64Array",
  "DataView",
] as const;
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
/** For each stand-in of a value that was not stored, the reason. */
const reasons = new WeakMap<object, string>();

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
  Buffer: {
    store: (value) => isBytes(value) && hasMethod(value, "toJSON") ? toBase64(value) : undefined,
    restore(text: string) {
      const bytes = fromBase64(text);
      // A browser has no `Buffer`.
      return Reflect.get(globalThis, "Buffer")?.from(bytes) ?? bytes;
    },
  },
  bytes: {
    store: (value) => isBytes(value) ? toBase64(value) : undefined,
    restore: fromBase64,
  },
  ArrayBuffer: {
    store: (value) => isArrayBuffer(value) ? toBase64(new Uint8Array(value)) : undefined,
    restore: bufferOf,
  },
  ...Object.fromEntries(VIEWS.map((name) => [name, viewForm(name)])),
  Date: {
    store: (value) => isDate(value) ? new Date(value.getTime()).toJSON() : undefined,
    restore: (text: string | null) => new Date(text ?? NaN),
  },
  Set: {
    store: (value) => isSet(value) ? [...value] : undefined,
    restore: (items: unknown[]) => new Set(items),
  },
  // Any map.
  values: {
    store: (value) => isMap(value) ? [...value] : undefined,
    restore: (entries: [unknown, unknown][]) => new Map(entries),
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

function viewForm(name: typeof VIEWS[number]): Form {
  return {
    store(value) {
      if (!ArrayBuffer.isView(value) || Reflect.get(value, Symbol.toStringTag) !== name) return;
      return toBase64(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
    },
    restore: (text: string) => Reflect.construct(Reflect.get(globalThis, name), [bufferOf(text)]),
  };
}

function toBase64(bytes: Uint8Array): string {
  const text = new Uint8Array(base64Length(bytes.length));
  encodeBase64(bytes, text, 0);
  return fromUtf8(text);
}

function fromBase64(text: string): Uint8Array {
  const bytes = decodeBase64(encoder.encode(text), 0, text.length);
  if (!bytes) throw new RangeError("cannot be decoded: its bytes are not base64");
  return bytes;
}

function bufferOf(text: string): ArrayBuffer {
  return new Uint8Array(fromBase64(text)).buffer;
}

function hasMethod(value: object, name: string): boolean {
  return typeof Reflect.get(value, name) === "function";
}

/** Replaces the values of `forms` in one value, and copies only what contains them. */
export class Flattener {
  /** Inner values come first, which is the order in which they are restored. */
  readonly marks: ResultMark[] = [];
  /** Describes the first part that was not stored, because JSON would empty it. */
  lost: string | undefined;
  readonly #forms: Forms;
  readonly #path: string[] = [];
  readonly #outer = new Set<object>();

  constructor(forms: Forms) {
    this.#forms = forms;
  }

  /** @throws {TypeError} `value` is circular */
  flatten(value: unknown): unknown {
    if (typeof value === "bigint") return this.#marked("bigint", `${value}`);
    if (typeof value === "number" && !Number.isFinite(value)) {
      return this.#marked("number", `${value}`);
    }
    if (typeof value !== "object" || value === null) {
      const loss = lossIn(value, true);
      return loss === undefined ? value : this.#lose(this.#describe(loss));
    }
    const reason = reasons.get(value);
    if (reason !== undefined) return this.#lose(reason);
    if (this.#outer.has(value)) throw new TypeError("it is circular");
    this.#outer.add(value);
    const flat = this.#flattenObject(value);
    this.#outer.delete(value);
    return flat;
  }

  #flattenObject(value: object): unknown {
    for (const type in Array.isArray(value) ? {} : this.#forms) {
      const stored = this.#forms[type]!.store(value);
      if (stored !== undefined) return this.#marked(type, this.flatten(stored));
    }
    // A value that has chosen its own JSON, such as a `URL`, comes back as that.
    if (hasMethod(value, "toJSON")) {
      const json = (value as { toJSON(): unknown }).toJSON();
      if (json !== value) return this.flatten(json);
    }
    const loss = Array.isArray(value) ? undefined : lossOfObject(value);
    return loss === undefined ? this.#members(value) : this.#lose(this.#describe(loss));
  }

  #members(value: object): object {
    const isArray = Array.isArray(value);
    let copy: object | undefined;
    for (const [name, member] of Object.entries(value)) {
      if (typeof member === "function" && !isArray) continue;
      this.#path.push(name);
      const flat = this.flatten(member);
      this.#path.pop();
      if (Object.is(flat, member)) continue;
      copy ??= isArray ? [...value] : { ...value };
      Reflect.set(copy, name, flat);
    }
    return copy ?? value;
  }

  #describe(loss: Loss): string {
    return describeLoss({ ...loss, path: this.#path }, "value");
  }

  #lose(reason: string): unknown {
    this.lost ??= reason;
    return this.#marked("lost", reason);
  }

  #marked(type: string, stored: unknown): unknown {
    this.marks.push([type, ...this.#path]);
    return stored;
  }
}

/** The members of a step's entry that hold its result. */
type StoredResult = Pick<StepEntry, "data" | "marks" | "lost">;

/** Encodes a step's result. Never throws. */
export function encodeResult(codec: JobCodec, forms: Forms, value: unknown): StoredResult {
  try {
    if (codec === JSON_CODEC) return flattened(codec, forms, value);
    return encodedByOwn(codec, forms, value);
  } catch (error) {
    return lostResult(error);
  }
}

/** What is stored in place of a result that has met `error`. */
export function lostResult(error: unknown): StoredResult {
  const reason = isError(error) ? error.message : describeError(error).reason;
  return { lost: reason.slice(0, MAX_REASON_LENGTH).toWellFormed(), marks: [GUARD] };
}

function flattened(codec: JobCodec, forms: Forms, value: unknown): StoredResult {
  const flattener = new Flattener(forms);
  const data = encode(codec, flattener.flatten(value), OPERATION);
  const { marks } = flattener;
  if (marks.some(([type]) => !FIRST_TYPES.includes(type))) marks.unshift(GUARD);
  return { data, ...marks.length > 0 && { marks } };
}

/** A program's own codec decides what a value becomes, unless it refuses the value. */
function encodedByOwn(codec: JobCodec, forms: Forms, value: unknown): StoredResult {
  let result: StoredResult;
  try {
    result = { data: encode(codec, value, OPERATION) };
  } catch {
    result = flattened(codec, forms, value);
  }
  // A result that cannot be decoded would fail every later run.
  decodeResult(codec, forms, { name: "", ...result });
  return result;
}

/** The inverse of `encodeResult`, for the call `name`. @throws {Error} it cannot be decoded */
export function decodeResult(
  codec: JobCodec,
  forms: Forms,
  stored: StoredResult & { readonly name: string },
): unknown {
  const { name: call, data, marks, lost } = stored;
  if (lost !== undefined) return standIn(call, lost);
  const value = data?.length ? codec.decode(data) : undefined;
  if (marks === undefined) return value;
  const restore = (type: string, plain: never): unknown => {
    if (type === "bigint") return BigInt(plain);
    if (type === "number") return Number(plain);
    if (type === "lost") return standIn(call, plain);
    if (Object.hasOwn(forms, type)) return forms[type]!.restore(plain);
    throw new RangeError(`cannot be decoded: it has a "${type}", which needs a newer worker`);
  };
  const root = { value };
  for (const [type, ...path] of marks) {
    if (type === GUARD[0]) continue;
    let holder: object = root;
    let name = "value";
    for (const next of path) {
      holder = ownMember(holder, name) as object;
      name = next;
    }
    Reflect.set(holder, name, restore(type, ownMember(holder, name) as never));
  }
  return root.value;
}

/** Follows a mark only through the result itself, so that no mark can reach a prototype. */
function ownMember(holder: object, name: string): unknown {
  if (Object.hasOwn(holder, name)) return Reflect.get(holder, name);
  throw new RangeError(`cannot be decoded: it lacks the member "${name}"`);
}

/** Stands in for a value that was not stored. It can be awaited and passed on, but not read. */
function standIn(step: string, reason: string): object {
  const fail = (): never => {
    const message = `the step "${step}" has run, but this value of it was not stored: ${reason}`;
    const detail = { reason: "step_result" };
    throw new InvalidArgumentError({ message, operation: OPERATION, detail });
  };
  // A console shows the target, without a trap.
  const value = new Proxy({ notStored: reason }, {
    get: (_, name) => name === "then" ? undefined : fail(),
    has: fail,
    ownKeys: fail,
    getOwnPropertyDescriptor: fail,
    getPrototypeOf: fail,
  });
  reasons.set(value, reason);
  return value;
}
