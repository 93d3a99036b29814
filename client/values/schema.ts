// Applies a Standard Schema to the values of queues, streams and caches (spec/client.md §21). Rule:
// a write and a read both validate the value as it is decoded from its stored bytes.

import { InvalidArgumentError } from "../errors/classes.ts";
import { refuse } from "../internal/arguments.ts";
import type { JobCodec, JobSchema, SchemaResult } from "./value_types.ts";

/** An error's message has at most this many issues, and this many characters of each. */
const SHOWN = { issues: 10, characters: 300 };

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
 * Validates `data` as a reader will see it, decoded from `payload`. Returns the output of a
 * synchronous schema that accepts it, and otherwise a promise. @throws {InvalidArgumentError}
 */
export function validateStored(
  { "~standard": standard }: JobSchema<unknown>,
  codec: JobCodec,
  data: unknown,
  payload: Uint8Array,
  operation: string,
): { readonly value: unknown } | Promise<void> {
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
  return result.issues ? explain(result) : { value: result.value };
}
