// Applies a Standard Schema to the values of queues, streams and caches (spec/client.md §21). Rule:
// a write stores the schema's output, and only if a read of those bytes gives that output again.

import { InvalidArgumentError } from "../errors/classes.ts";
import { refuse } from "../internal/arguments.ts";
import { encode, JSON_CODEC, LOSSY_JSON, refuseLoss } from "./codec.ts";
import { isPlainCopy, isSame } from "./same_content.ts";
import type { JobCodec, JobSchema, SchemaResult } from "./value_types.ts";

/** An error's message has at most this many issues, and this many characters of each. */
const SHOWN = { issues: 10, characters: 300 };
const CONVERT_FIRST = "convert values before you write, and give the handle a schema that only " +
  "describes what is stored";
const CONVERT_AFTER = "convert values after you read them, or pass a codec";
const AFTER_ENCODING = " (after encoding; change the schema, or pass a codec)";
const REFUSES_OUTPUT = ` (the schema refuses its own output: ${CONVERT_FIRST})`;
const CHANGES_OUTPUT = "the schema changes its own output, so a read would not return what is " +
  `stored: ${CONVERT_FIRST}`;

/** The bytes to store, or a promise of them if the schema is asynchronous. */
export type StoredBytes = Uint8Array | Promise<Uint8Array>;

/** @throws {InvalidArgumentError} unless `schema` is absent or a Standard Schema */
export function checkSchema(schema: JobSchema<unknown> | undefined, operation: string): void {
  const isSchema = schema === undefined || typeof schema?.["~standard"]?.validate === "function";
  refuse(isSchema ? null : "schema must implement Standard Schema", operation);
}

/** The output of a schema. @throws {InvalidArgumentError} it reported issues */
function outputOf<Data>(result: SchemaResult<Data>, operation: string, hint = ""): Data {
  if (!result.issues) return result.value;
  // Some libraries have a subclass of `Array` that `slice` cannot construct.
  const issues = Array.from(result.issues);
  const problems = issues.slice(0, SHOWN.issues).map(({ path = [], message }) => {
    const names = path.map((part) => String(typeof part === "object" ? part.key : part));
    const problem = `${["data", ...names].join(".")}: ${message}`;
    return problem.length > SHOWN.characters ? `${problem.slice(0, SHOWN.characters)}…` : problem;
  });
  if (issues.length > problems.length) problems.push(`and ${issues.length - problems.length} more`);
  const message = problems.join("; ") + hint;
  throw new InvalidArgumentError({ message, operation, cause: result.issues });
}

/** Decodes a stored value and applies `schema`. A permanent error would recur in a retry. */
export async function checkedData<Data>(
  codec: JobCodec,
  schema: JobSchema<Data>,
  payload: Uint8Array,
  operation: string,
): Promise<{ data: Data } | { error: unknown; isPermanent: boolean }> {
  let isPermanent = true;
  try {
    const stored = codec.decode(payload);
    // If the validator itself throws, the data may still be valid.
    isPermanent = false;
    const result = await schema["~standard"].validate(stored);
    isPermanent = true;
    return { data: outputOf(result, operation) };
  } catch (error) {
    return { error, isPermanent };
  }
}

/**
 * The bytes of the schema's output for `data`. The schema gets `data` as it is decoded from its
 * encoding, which is `taken` if the caller has it. So a later change to `data` has no effect.
 * @throws {InvalidArgumentError}
 */
export function outputBytes(
  schema: JobSchema<unknown>,
  codec: JobCodec,
  data: unknown,
  operation: string,
  taken?: Uint8Array,
): StoredBytes {
  const unchecked = taken === undefined && codec === JSON_CODEC ? lossyBytes(data) : undefined;
  const payload = taken ?? unchecked ?? encode(codec, data, operation);
  const write = { standard: schema["~standard"], codec, data, payload, operation };
  const result = parse(write, payload);
  // Most schemas change nothing. An output that equals `data` proves that JSON has lost nothing,
  // and needs neither a second encoding nor a second parse.
  if (!("then" in result) && !result.issues && isPlainCopy(data, result.value)) return payload;
  if ("then" in result) result.then(undefined, () => {});
  if (unchecked !== undefined) refuseLoss(data, operation);
  return after(result, (settled) => bytesOfResult(write, settled));
}

/** The JSON of `data`, which is not yet searched for losses; `undefined` if that throws. */
function lossyBytes(data: unknown): Uint8Array | undefined {
  try {
    return encode(LOSSY_JSON, data, "");
  } catch {
    return undefined;
  }
}

/** One value that is being written. */
interface Write {
  readonly standard: JobSchema<unknown>["~standard"];
  readonly codec: JobCodec;
  readonly data: unknown;
  readonly payload: Uint8Array;
  readonly operation: string;
}

type Parsed = SchemaResult<unknown> | Promise<SchemaResult<unknown>>;

function parse({ standard, codec, operation }: Write, bytes: Uint8Array): Parsed {
  let stored: unknown;
  try {
    stored = codec.decode(bytes);
  } catch (cause) {
    throw new InvalidArgumentError({ message: `cannot be decoded: ${cause}`, operation, cause });
  }
  return standard.validate(stored);
}

function bytesOfResult(write: Write, result: SchemaResult<unknown>): StoredBytes {
  const { standard, data, payload, operation } = write;
  if (result.issues) {
    // The issues of the caller's own value are clearer, if it has any.
    return after(standard.validate(data), (direct) => {
      outputOf(direct, operation);
      return outputOf<never>(result, operation, AFTER_ENCODING);
    });
  }
  const bytes = encodeOutput(write, result.value);
  if (bytes.length === payload.length && bytes.every((byte, at) => byte === payload[at])) {
    return payload;
  }
  return after(parse(write, bytes), (again) => {
    const isStable = isSame(result.value, outputOf(again, operation, REFUSES_OUTPUT));
    refuse(isStable ? null : CHANGES_OUTPUT, operation);
    return bytes;
  });
}

/** Like `encode`, but its error blames the schema, since the caller's value has been encoded. */
function encodeOutput({ codec, operation }: Write, output: unknown): Uint8Array {
  try {
    return encode(codec, output, operation);
  } catch (error) {
    const { cause } = error as InvalidArgumentError;
    const message = `the schema's output cannot be encoded, so ${CONVERT_AFTER} (${cause})`;
    throw new InvalidArgumentError({ message, operation, cause });
  }
}

function after(parsed: Parsed, next: (result: SchemaResult<unknown>) => StoredBytes): StoredBytes {
  return "then" in parsed ? parsed.then(next) : next(parsed);
}
