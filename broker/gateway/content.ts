// Payloads in JSON (spec/http.md §4), as `data`, `text` or `base64`. Rule: no encoding alters a
// value.

import type { StoredRecord } from "@felix/client";
import { JsonError, JsonScanner } from "@felix/service/internal";
import { isUtf8 } from "node:buffer";
import { z } from "zod";
import { invalid, Problem } from "./problem.ts";
import { JsonText } from "./reply.ts";

/** States the size of a record, which the broker enforces, in place of the default of a string. */
export const AS_TEXT = { maxLength: 8 * 1024 * 1024 };
const AS_BASE64 = { maxLength: 4 * Math.ceil(AS_TEXT.maxLength / 3) };

/** The JSON fields that can hold a payload. */
export const CONTENT = {
  data: z.unknown().optional().describe("The payload as a JSON value."),
  text: z.string().meta(AS_TEXT).optional().describe("The payload as text."),
  base64: z.base64().meta(AS_BASE64).optional().describe("The payload as bytes."),
};

/** Describes an object with a payload. Code generators cannot use a `oneOf` that enforces this. */
export const ONE_CONTENT = { description: "Has exactly one of `data`, `text` and `base64`." };

/** The query parameter that selects how payloads are encoded in a response. */
export const ENCODING = z.enum(["auto", "text", "base64"]).meta({ title: "Encoding" }).default(
  "auto",
)
  .describe("`auto`: `data` if the payload is JSON, else `text` if it is UTF-8, else `base64`.");

/** The headers of a record or job. */
export const HEADERS = z.record(z.string(), z.string().meta(AS_TEXT));

/** Headers with values in base64. */
export const BINARY_HEADERS = z.record(z.string(), z.base64().meta(AS_BASE64)).describe(
  "Headers as bytes.",
);

/** The JSON fields of a response that hold a key and headers. */
export const FIELDS = {
  key: z.string().optional().describe("The key, if it is UTF-8."),
  keyBase64: z.base64().optional().describe("The key, if it is not, or with `encoding=base64`."),
  headers: HEADERS.optional().describe("The headers that are UTF-8."),
  headersBase64: BINARY_HEADERS.optional().describe("The others; all with `encoding=base64`."),
};

type Fields = z.infer<z.ZodObject<typeof FIELDS>>;
type Content = { data?: unknown; text?: string | undefined; base64?: string | undefined };

const COMMA = 0x2c;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
/** The members of a request that hold the caller's own JSON, which is stored unparsed. */
const UNPARSED = new Set(["data", "result"]);
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** The text of UTF-8 bytes; `null` if they are not valid. */
export function textOf(bytes: Uint8Array): string | null {
  try {
    return utf8.decode(bytes);
  } catch {
    return null;
  }
}

/**
 * Parses a request body: an object or an array of objects. Their `data` and `result` become the
 * bytes of compact JSON, with numbers and strings exactly as written. @throws {Problem}
 */
export function parseBody(bytes: Uint8Array): unknown {
  if (!isUtf8(bytes)) throw invalid("the body is not UTF-8");
  const scanner = new JsonScanner(bytes);
  if (scanner.at === bytes.length) return {};
  try {
    const body = scanner.take(OPEN_ARRAY) ? readItems(scanner, bytes) : readItem(scanner, bytes);
    scanner.end();
    return body;
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    if (!error.isLimit) throw invalid(`the body is not valid JSON: ${error.message}`);
    throw new Problem(413, "limit_exceeded", `apart from its payloads, ${error.message}`);
  }
}

function readItems(scanner: JsonScanner, bytes: Uint8Array): unknown[] {
  const items: unknown[] = [];
  if (scanner.take(CLOSE_ARRAY)) return items;
  do items.push(readItem(scanner, bytes)); while (scanner.take(COMMA));
  scanner.expect(CLOSE_ARRAY);
  return items;
}

function readItem(scanner: JsonScanner, bytes: Uint8Array): unknown {
  if (!scanner.take(OPEN_OBJECT)) return readValue(scanner, bytes);
  const item: Record<string, unknown> = {};
  scanner.count(1);
  if (scanner.take(CLOSE_OBJECT)) return item;
  do {
    scanner.count(1);
    const start = scanner.at;
    const name = JSON.parse(utf8.decode(bytes.subarray(start, scanner.skipName())));
    if (name === "__proto__") throw invalid('body: Unrecognized key: "__proto__"');
    item[name] = UNPARSED.has(name) ? scanner.compact() : readValue(scanner, bytes);
  } while (scanner.take(COMMA));
  scanner.expect(CLOSE_OBJECT);
  return item;
}

function readValue(scanner: JsonScanner, bytes: Uint8Array): unknown {
  const start = scanner.at;
  scanner.count(scanner.skip());
  return JSON.parse(utf8.decode(bytes.subarray(start, scanner.at)));
}

/** Extracts the payload from a request's `data`, `text` or `base64`. @throws {Problem} */
export function payloadOf({ data, text, base64 }: Content): string | Uint8Array {
  if ([data, text, base64].filter((each) => each !== undefined).length !== 1) {
    throw invalid('give exactly one of "data", "text" and "base64"');
  }
  if (text?.isWellFormed() === false) throw invalid("text has a lone surrogate");
  return text ?? (base64 === undefined ? data as Uint8Array : Uint8Array.fromBase64(base64));
}

export function contentOf(payload: Uint8Array, encoding: z.infer<typeof ENCODING>): Content {
  const text = encoding === "base64" ? null : textOf(payload);
  if (text === null) return { base64: payload.toBase64() };
  if (encoding === "text" || !isJson(payload)) return { text };
  // Line breaks in JSON are only white space, and a server-sent event must fit on one line.
  return { data: new JsonText(text.replace(/[\r\n]/g, " ")) };
}

function isJson(payload: Uint8Array): boolean {
  const scanner = new JsonScanner(payload);
  if (scanner.at > 0) return false;
  try {
    scanner.skip(Infinity);
    return scanner.peek() === -1;
  } catch {
    return false;
  }
}

/** The key that a request gives as text or as bytes. @throws {Problem} */
export function keyIn({ key, keyBase64 }: Fields): string | Uint8Array | undefined {
  if (keyBase64 === undefined) return key;
  if (key !== undefined) throw invalid('give "key" or "keyBase64", not both');
  return Uint8Array.fromBase64(keyBase64);
}

/** The headers that a request gives as text and as bytes. @throws {Problem} */
export function headersIn(
  { headers, headersBase64 }: Fields,
): Record<string, string | Uint8Array> | undefined {
  if (headersBase64 === undefined) return headers;
  const binary = Object.entries(headersBase64).map(([name, base64]) => {
    if (Object.hasOwn(headers ?? {}, name)) throw invalid(`the header ${name} is given twice`);
    return [name, Uint8Array.fromBase64(base64)];
  });
  return { ...headers, ...Object.fromEntries(binary) };
}

/**
 * A key and headers for a response: as text if they are UTF-8, and in base64 if they are not or if
 * `encoding` asks for that. For a repeated header the last value wins.
 */
export function fieldsOf(
  { recordKey, headers }: Pick<StoredRecord, "recordKey" | "headers">,
  encoding: z.infer<typeof ENCODING>,
): Fields {
  const fields: Fields = {};
  if (recordKey !== undefined) {
    const text = textOf(recordKey);
    if (text !== null) fields.key = text;
    if (text === null || encoding === "base64") fields.keyBase64 = recordKey.toBase64();
  }
  if (headers.length === 0) return fields;
  for (const [name, value] of new Map(headers)) {
    const text = textOf(value);
    // Without a prototype, because a header may be named `__proto__`.
    if (text !== null) (fields.headers ??= Object.create(null))[name] = text;
    if (text !== null && encoding !== "base64") continue;
    (fields.headersBase64 ??= Object.create(null))[name] = value.toBase64();
  }
  return fields;
}
