// Payloads in JSON (spec/http.md §4), as `data`, `text` or `base64`. Rule: no encoding alters a
// value.

import type { StoredRecord } from "@felix/client";
import { z } from "zod";
import { invalid } from "./problem.ts";
import { JsonText } from "./reply.ts";

/** The JSON fields that can hold a payload. */
export const CONTENT = {
  data: z.unknown().optional().describe("The payload as a JSON value."),
  text: z.string().optional().describe("The payload as text."),
  base64: z.base64().optional().describe("The payload as bytes."),
};

/** JSON Schema that requires exactly one of the payload fields. */
export const ONE_CONTENT = { oneOf: Object.keys(CONTENT).map((name) => ({ required: [name] })) };

/** The query parameter that selects how payloads are encoded in a response. */
export const ENCODING = z.enum(["auto", "text", "base64"]).default("auto")
  .describe("`auto`: `data` if the payload is JSON, else `text` if it is UTF-8, else `base64`.");

/** The headers of a record or job. */
export const HEADERS = z.record(z.string(), z.string());

type Content = { data?: unknown; text?: string | undefined; base64?: string | undefined };

/** Matches the last digit of a JSON number that may not round-trip through a double. */
const INEXACT = /\d(?=\s*[,\]}])(?<=\d{16}|\.\d+|[eE][-+]?\d+|-0)/;
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const lenientUtf8 = new TextDecoder("utf-8", { ignoreBOM: true });
const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };

/** The text of UTF-8 bytes; `null` if they are not valid. */
export function textOf(bytes: Uint8Array): string | null {
  try {
    return utf8.decode(bytes);
  } catch {
    return null;
  }
}

/**
 * Parses a request body: an object or an array of objects. Numbers in `data` and `result` are
 * preserved exactly as written. @throws {Problem}
 */
export function parseBody(bytes: Uint8Array): unknown {
  let text = textOf(bytes);
  if (text === null) throw invalid("the body is not UTF-8");
  if (text.startsWith("\uFEFF")) text = text.slice(1);
  if (text === "") return {};
  try {
    const body = JSON.parse(text);
    if (!INEXACT.test(text)) return body;
    const exact = [JSON.parse(text, keepNumber)].flat();
    for (const [at, item] of [body].flat().entries()) {
      for (const name of ["data", "result"]) {
        if (item?.[name] !== undefined) item[name] = exact[at][name];
      }
    }
    return body;
  } catch (error) {
    throw invalid(`the body is not JSON: ${(error as Error).message}`);
  }
}

function keepNumber(_: string, value: unknown, context?: { source?: string }): unknown {
  return typeof value === "number" ? rawJSON(context!.source!) : value;
}

/** Serializes a value from a parsed body as JSON. @throws {Problem} */
export function jsonOf(value: unknown): string {
  try {
    return JSON.stringify(value);
  } catch {
    throw invalid("the value is nested too deeply");
  }
}

/** Extracts the payload from a request's `data`, `text` or `base64`. @throws {Problem} */
export function payloadOf({ data, text, base64 }: Content): string | Uint8Array {
  if ([data, text, base64].filter((each) => each !== undefined).length !== 1) {
    throw invalid('give exactly one of "data", "text" and "base64"');
  }
  if (text?.isWellFormed() === false) throw invalid("text has a lone surrogate");
  return text ?? (base64 === undefined ? jsonOf(data) : Uint8Array.fromBase64(base64));
}

export function contentOf(payload: Uint8Array, encoding: z.infer<typeof ENCODING>): Content {
  const text = encoding === "base64" ? null : textOf(payload);
  if (text === null) return { base64: payload.toBase64() };
  if (encoding === "text") return { text };
  try {
    JSON.parse(text);
  } catch {
    return { text };
  }
  // Line breaks in JSON are only white space, and a server-sent event must fit on one line.
  return { data: new JsonText(text.replace(/[\r\n]/g, " ")) };
}

/**
 * A record's key and headers as text, for a response. For a repeated header the last value wins.
 */
export function fieldsOf(
  { recordKey, headers }: Pick<StoredRecord, "recordKey" | "headers">,
): { key: string | undefined; headers: Record<string, string> | undefined } {
  const pairs = headers.map(([name, value]) => [name, lenientUtf8.decode(value)]);
  return {
    key: recordKey && lenientUtf8.decode(recordKey),
    headers: pairs.length === 0 ? undefined : Object.fromEntries(pairs),
  };
}
