// Converts an application's data and options to jobs, and back. Any job that a broker would reject
// is rejected here first, because the jobs of several calls share one request.

import { JOB_LIMITS, type JobContent, jobProblem } from "@felix/wire";
import { MAX_PRIORITY, requestedPriority } from "@felix/wire/internal";
import { fromJson, requireKey, requireText, toBytes } from "../internal/bytes.ts";
import { InvalidArgumentError, UnsupportedError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { checkNumber } from "../groups/worker/worker_options.ts";
import { ValueSlab } from "../internal/value_slab.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import { lostIn } from "./json_losses.ts";
import type { JobCodec, JobName, JobOptions, JobSchema, SchemaResult } from "./queue_types.ts";

const encoder = new TextEncoder();
const slab = new ValueSlab();

/** The default codec; `undefined` is the empty payload. */
export const JSON_CODEC: JobCodec = {
  encode: (value) => JSON.stringify(value) ?? "",
  decode: (bytes) => bytes.length === 0 ? undefined : fromJson(bytes),
};

/** Throws `problem` as an `InvalidArgumentError`, unless it is `null`. */
export function refuse(problem: string | null, operation: string): void {
  if (problem !== null) throw new InvalidArgumentError({ message: problem, operation });
}

/** Validates that a value is an integer in a range. @throws {InvalidArgumentError} */
export function whole(
  value: number,
  name: string,
  least: number,
  max: number,
  operation: string,
): number {
  return checkNumber(value ?? NaN, name, 0, { least, most: max, whole: true }, operation);
}

/** An id or a key as text; an integer becomes its digits. @throws {InvalidArgumentError} */
export function textOf(
  value: JobName | undefined,
  name: string,
  operation: string,
): string | undefined {
  if (value === undefined) return undefined;
  if (typeof value === "bigint" || Number.isSafeInteger(value)) return String(value);
  // Reject numbers that are not safe integers: they may have been rounded, and could then identify
  // another job.
  if (typeof value === "number") {
    refuse(`${name} must be text or a safe integer, not ${value}`, operation);
  }
  return requireText(value as string, name, operation);
}

/** Validates a duration and rounds it up to whole milliseconds. @throws {InvalidArgumentError} */
export function milliseconds(value: number, name: string, operation: string): bigint {
  const rounded = typeof value === "number" ? Math.ceil(value) : NaN;
  return BigInt(whole(rounded, name, 0, JOB_LIMITS.timeMs, operation));
}

/** @throws {InvalidArgumentError} unless `schema` is absent or a Standard Schema */
export function checkSchema(schema: JobSchema<unknown> | undefined, operation: string): void {
  const isSchema = schema === undefined || typeof schema?.["~standard"]?.validate === "function";
  refuse(isSchema ? null : "schema must implement Standard Schema", operation);
}

/** Encodes a value; calls `warn` if the default codec loses data. @throws {InvalidArgumentError} */
export function encode(
  codec: JobCodec,
  value: unknown,
  operation: string,
  warn?: (message: string) => void,
): Uint8Array {
  try {
    const encoded = codec.encode(value);
    if (typeof encoded === "string") {
      const lost = warn && codec === JSON_CODEC && lostIn(value, encoded);
      if (lost) warn(`${operation}: JSON does not preserve ${lost}; use plain data, or a codec`);
      // Try a buffer of one byte per character first: it is enough for ASCII, and most JSON is
      // ASCII.
      const bytes = slab.take(encoded.length);
      if (encoder.encodeInto(encoded, bytes).read === encoded.length) return bytes;
    }
    const bytes = toBytes(encoded, operation);
    // The job is sent later, and the codec or the caller may reuse its buffer by then.
    return typeof encoded === "string" ? bytes : new Uint8Array(bytes);
  } catch (cause) {
    throw new InvalidArgumentError({ message: `cannot be encoded: ${cause}`, operation, cause });
  }
}

/**
 * Decodes `bytes` to `{ [name]: value }`; `{}` if there is no value or it cannot be decoded. Empty
 * bytes stand for `undefined`, except in a job's data, which always passes through the codec.
 */
export function decoded(codec: JobCodec, name: string, bytes: Uint8Array | undefined): object {
  try {
    const value = bytes && (bytes.length > 0 || name === "data") ? codec.decode(bytes) : undefined;
    return value === undefined ? {} : { [name]: value };
  } catch {
    return {};
  }
}

/** The output of a schema. @throws {InvalidArgumentError} it reported issues */
function outputOf<Data>(result: SchemaResult<Data>, operation: string, hint = ""): Data {
  if (!result.issues) return result.value;
  const problems = result.issues.map(({ path = [], message }) => {
    const names = path.map((part) => String(typeof part === "object" ? part.key : part));
    return `${["data", ...names].join(".")}: ${message}`;
  });
  const message = problems.join("; ") + hint;
  throw new InvalidArgumentError({ message, operation, cause: result.issues });
}

/** Decodes a stored job's data and applies `schema`. A permanent error would recur in a retry. */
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
 * Validates `data` as a worker will see it, decoded from `payload`. Returns a promise only if the
 * schema is asynchronous or the data is invalid. @throws {InvalidArgumentError}
 */
export function validateStored(
  { "~standard": standard }: JobSchema<unknown>,
  codec: JobCodec,
  data: unknown,
  payload: Uint8Array,
  operation: string,
): void | Promise<void> {
  let stored: unknown;
  try {
    stored = codec.decode(payload);
  } catch (cause) {
    throw new InvalidArgumentError({ message: `cannot be decoded: ${cause}`, operation, cause });
  }
  const explain = async (result: SchemaResult<unknown>): Promise<void> => {
    if (!result.issues) return;
    outputOf(await standard.validate(data), operation);
    outputOf(result, operation, " (after encoding; change the schema, or pass a codec)");
  };
  const result = standard.validate(stored);
  if ("then" in result) return result.then(explain);
  if (result.issues) return explain(result);
}

/** The key under which a request's options have its deadline, on the monotonic clock. */
export const AWAITED_UNTIL: unique symbol = Symbol("awaited until");

/** A job's options, with those that only this client sets. */
export type ContentOptions = JobOptions<JobName> & { readonly [AWAITED_UNTIL]?: number };

/** Whether a broker that would ignore one of the job's members must refuse the job instead. */
export function isStrict(job: JobContent): boolean {
  return !job.awaited && (job.expires_in_ms ?? job.nonce) !== undefined;
}

/** Rethrows the error of an add or a schedule, naming the options that an older broker lacks. */
export function explainStrict(cause: unknown): never {
  if (cause instanceof FelixError && cause.message.includes("priority must be 0 to 7")) {
    const { operation, resource, broker } = cause;
    const message = "a priority outside 0 to 7 needs brokers of 0.6.0 or later";
    const feature = "deno_job_options";
    throw new UnsupportedError({ message, operation, resource, broker, feature, cause });
  }
  if (!(cause instanceof UnsupportedError) || !cause.feature?.endsWith("_strict")) throw cause;
  const { operation, resource, broker, feature } = cause;
  const message = "expiresInMs and idempotencyKey need brokers of 0.5.0 or later";
  throw new UnsupportedError({ message, operation, resource, broker, feature, cause });
}

/** The 32-bit FNV-1a hash of a text's UTF-16 code units; never 0, which stands for no nonce. */
function nonceOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash >>> 0 || 1;
}

/** Builds a job in its wire format. A delayed job without an id gets one from `newId`. */
export function contentOf(
  payload: Uint8Array,
  block: Uint8Array | undefined,
  options: ContentOptions,
  newId: () => string,
  operation: string,
): JobContent {
  const { id, at, dedupeMs, priority, attempts, replace, expiresInMs, idempotencyKey } = options;
  let { delayMs } = options;
  const job: { -readonly [Name in keyof JobContent]: JobContent[Name] } = { payload };
  if (block?.length) job.block = block;
  if (priority !== undefined) {
    whole(priority, "priority", -MAX_PRIORITY, MAX_PRIORITY, operation);
    Object.assign(job, requestedPriority(priority));
  }
  if (attempts !== undefined) job.attempts = whole(attempts, "attempts", 1, 0xffff, operation);
  if (dedupeMs !== undefined) job.dedupe_ms = milliseconds(dedupeMs, "dedupeMs", operation);
  if (typeof at === "string") refuse("at must be a number or a Date, not a string", operation);
  if (at !== undefined) job.at_ms = milliseconds(at?.valueOf(), "at", operation);
  // Treat a negative delay as 0: one that was computed from a deadline may be negative.
  if (Number.isFinite(delayMs)) delayMs = Math.max(delayMs!, 0);
  if (delayMs !== undefined && (delayMs !== 0 || replace)) {
    job.delay_ms = milliseconds(delayMs, "delayMs", operation);
  }
  if (replace) job.replace = true;
  if (idempotencyKey !== undefined) {
    job.nonce = nonceOf(requireKey(idempotencyKey, "idempotencyKey", operation));
  }
  if (expiresInMs !== undefined) {
    job.expires_in_ms = BigInt(whole(expiresInMs, "expiresInMs", 1, JOB_LIMITS.timeMs, operation));
  }
  const untilMs = options[AWAITED_UNTIL];
  if (untilMs !== undefined) {
    job.awaited = true;
    // Computed for each attempt, so that the time spent on retries does not extend the job's life.
    const get = (): bigint =>
      BigInt(Math.ceil(Math.min(Math.max(0, untilMs - monotonicMs()), JOB_LIMITS.timeMs)));
    Object.defineProperty(job, "expires_in_ms", { get, enumerable: true });
  }
  if (id !== undefined) job.id = textOf(id, "id", operation)!;
  else if (replace || dedupeMs !== undefined) refuse("replace and dedupeMs need an id", operation);
  else if ((job.at_ms ?? job.delay_ms) !== undefined) {
    job.id = newId();
    job.dedupe_ms = 0n;
  }
  refuse(jobProblem(job, JOB_LIMITS.jobBytes), operation);
  return job;
}
