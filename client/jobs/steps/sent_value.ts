// A value that is sent to a job, as it is stored (spec/jobs.md §8). The broker writes its entry's
// first line, so the marks of its dates, bytes and collections travel in a line before its JSON.
// Rule: a value without marks is only its JSON, as any other program sends it.

import { InvalidArgumentError } from "../../errors/classes.ts";
import { fromJson } from "../../internal/bytes.ts";
import { encode, JSON_CODEC } from "../../values/codec.ts";
import type { JobCodec } from "../../values/value_types.ts";
import type { ResultMark } from "../step_format.ts";
import { DATA_FORMS, decodeResult, Flattener } from "./step_result.ts";

/** No JSON begins like this, so a worker of 0.11.0 cannot take the value for plain data. */
const PREFIX = "felix.marks:";
const NEWLINE = 10;

/** Encodes a value. A sender can be told, so a loss is refused. @throws {InvalidArgumentError} */
export function encodeSent(codec: JobCodec, value: unknown, operation: string): Uint8Array {
  if (codec !== JSON_CODEC) return encode(codec, value, operation);
  const flattener = new Flattener(DATA_FORMS);
  let flat: unknown;
  try {
    flat = flattener.flatten(value);
    if (flattener.lost !== undefined) throw new TypeError(flattener.lost);
  } catch (cause) {
    throw new InvalidArgumentError({ message: `cannot be encoded: ${cause}`, operation, cause });
  }
  if (flattener.marks.length === 0) return encode(codec, flat, operation);
  const text = `${PREFIX}${JSON.stringify(flattener.marks)}\n${JSON.stringify(flat)}`;
  return new TextEncoder().encode(text);
}

/** The inverse of `encodeSent`, for the value `name`. @throws {Error} it cannot be decoded */
export function decodeSent(codec: JobCodec, name: string, bytes: Uint8Array): unknown {
  const data = withoutMarks(bytes);
  if (data === bytes || codec !== JSON_CODEC) return codec.decode(bytes);
  const marks = fromJson(bytes.subarray(PREFIX.length, bytes.length - data.length)) as ResultMark[];
  return decodeResult(codec, DATA_FORMS, { name, data, marks });
}

/** The encoded plain data of a sent value. */
export function withoutMarks(bytes: Uint8Array): Uint8Array {
  const isMarked = [...PREFIX].every((letter, at) => bytes[at] === letter.charCodeAt(0));
  return isMarked ? bytes.subarray(bytes.indexOf(NEWLINE) + 1) : bytes;
}
