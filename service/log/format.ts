// Formats a log event as one JSON or text line (spec/operations.md §10). All fields pass through
// `cleanFields`, which redacts secrets and converts errors and bigints to text.

import type { LogFields, LogLevel } from "./logger.ts";
import { reasonOf } from "./reason.ts";

export interface LogEvent {
  /** Milliseconds since the epoch. */
  readonly wallMs: number;
  readonly level: LogLevel;
  readonly component: string;
  readonly msg: string;
  readonly fields: LogFields;
}

const REDACTED = "<redacted>";
const SECRET_NAME = /token|secret|password|authorization|credential|private/i;
/** Field names that look secret but hold paths, counts, ids or reasons. */
const PLAIN_NAME = /(_file|_path|_count|_id|_reason)$|File$|Path$/;
/**
 * Three base64url parts, the first a JSON object: a JWT anywhere in a text. A first part alone also
 * matches, so that the search does not begin again at every `eyJ` inside it.
 */
const TOKEN_TEXT = /eyJ[\w-]+(\.[\w-]+\.[\w-]*)?/g;
const URL_USER = /(https?:\/\/)[^/\s@]*@/gi;
const MAX_TEXT = 4096;
/** Control and invisible characters, except the harmless joiners used in words and emoji. */
const HIDDEN = /[[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{DI}\ufff9-\ufffb]--[\u200c\u200d\ufe0f]]/gv;

export function jsonLine(event: LogEvent): string {
  const { level, component, msg } = event;
  const fields = cleanFields(event.fields);
  return `${JSON.stringify({ ts: timestamp(event), level, component, msg, ...fields })}\n`;
}

/**
 * The event as a human-readable line, with its newline. Control characters are escaped, because
 * peers and users influence messages and values.
 */
export function textLine(event: LogEvent): string {
  const parts = [timestamp(event), event.level.padEnd(5), event.component.padEnd(8), event.msg];
  for (const [name, value] of Object.entries(cleanFields(event.fields))) {
    const text = typeof value === "string" ? value : JSON.stringify(value);
    parts.push(`${name}=${/^[^\s"=]+$/.test(text) ? text : JSON.stringify(text)}`);
  }
  return `${visible(parts.join(" "))}\n`;
}

/** Escapes line breaks and hidden characters, as `cli/output/visible_text.ts` does. */
function visible(text: string): string {
  return text.replace(HIDDEN, (character) => {
    const short = { "\n": "\\n", "\r": "\\r", "\t": "\\t" }[character];
    if (short !== undefined) return short;
    const code = character.codePointAt(0)!.toString(16);
    if (code.length > 4) return `\\u{${code}}`;
    return code.length > 2 ? `\\u${code.padStart(4, "0")}` : `\\x${code.padStart(2, "0")}`;
  });
}

/** Redacts and normalizes fields for output. */
function cleanFields(fields: LogFields): Record<string, unknown> {
  const clean: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(fields)) {
    if (value === undefined) continue;
    const secret = SECRET_NAME.test(name) && !PLAIN_NAME.test(name);
    clean[name] = secret && typeof value === "string" ? REDACTED : cleanValue(value, 0);
  }
  return clean;
}

function cleanValue(value: unknown, depth: number): unknown {
  switch (typeof value) {
    case "string":
      return cleanText(value);
    case "bigint":
      return String(value);
    case "number":
    case "boolean":
      return value;
    case "object":
      break;
    default:
      return String(value);
  }
  if (value === null) return null;
  if (value instanceof Error) return cleanText(reasonOf(value));
  // Log only the length of binary data, which may be a payload.
  if (ArrayBuffer.isView(value)) return `<${value.byteLength} bytes>`;
  if (depth >= 3) return "<nested>";
  if (Array.isArray(value)) return value.map((entry) => cleanValue(entry, depth + 1));
  const entries = Object.entries(value).map(([name, entry]) => {
    const secret = SECRET_NAME.test(name) && !PLAIN_NAME.test(name);
    return [name, secret ? REDACTED : cleanValue(entry, depth + 1)];
  });
  return Object.fromEntries(entries);
}

/** Redacts tokens and URL credentials in `text`, and truncates it to `MAX_TEXT`. */
export function cleanText(text: string): string {
  const clean = text.replace(TOKEN_TEXT, (found, rest) => rest === undefined ? found : REDACTED)
    .replace(URL_USER, `$1${REDACTED}@`);
  return clean.length > MAX_TEXT ? `${clean.slice(0, MAX_TEXT)}...` : clean;
}

function timestamp({ wallMs }: LogEvent): string {
  return new Date(wallMs).toISOString();
}
