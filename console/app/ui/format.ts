// Numbers, times and bytes as text.

const DURATIONS = [["d", 86_400_000], ["h", 3_600_000], ["min", 60_000], ["s", 1000]] as const;
const SIZES = [["TiB", 2 ** 40], ["GiB", 2 ** 30], ["MiB", 2 ** 20], ["KiB", 2 ** 10]] as const;
const HEX_LINE_BYTES = 16;
/** Control characters, other than tabs and line ends. */
const UNREADABLE = /[^\P{Cc}\t\n\r]/u;

type Units = readonly (readonly [name: string, size: number])[];

/** How a payload is displayed. `auto` formats JSON, on one line if it is short. */
export type PayloadFormat = "auto" | "text" | "json" | "hex";

/** Formats a number with thousands separators and at most one decimal. */
export function count(value: number | bigint): string {
  return value.toLocaleString("en-US", { maximumFractionDigits: 1 });
}

/** A number and its noun, as `2 jobs`. */
export function plural(value: number | bigint, noun: string): string {
  return `${count(value)} ${noun}${Number(value) === 1 ? "" : "s"}`;
}

/** Formats a duration in the largest time unit that fits. */
export function duration(ms: number): string {
  const [unit, unitMs] = DURATIONS.find(([, least]) => ms >= least) ?? ["ms", 1];
  return `${count(unit === "s" ? Math.round(ms / unitMs) : ms / unitMs)} ${unit}`;
}

/** Formats a byte count in the largest unit that fits. */
export function size(bytes: number): string {
  const [unit, unitBytes] = SIZES.find(([, least]) => bytes >= least) ?? ["B", 1];
  return `${count(bytes / unitBytes)} ${unit}`;
}

/** Formats a duration without rounding, in the largest unit that divides it. */
export function exactDuration(ms: number): string {
  return exactly(ms, DURATIONS, "ms");
}

/** Formats a byte count without rounding, in the largest unit that divides it. */
export function exactSize(bytes: number): string {
  return exactly(bytes, SIZES, "B");
}

function exactly(value: number, units: Units, smallest: string): string {
  const [unit, each] = units.find(([, each]) => value >= each && value % each === 0) ??
    [smallest, 1];
  return `${count(value / each)} ${unit}`;
}

/** Reads a duration such as `36 h` as seconds; `null` if it is none. */
export function parseSeconds(text: string): number | null {
  const ms = parseAmount(text, DURATIONS);
  return ms === null ? null : ms / 1000;
}

/** Reads a size such as `2 GiB` as bytes; `null` if it is none. */
export function parseBytes(text: string): number | null {
  return parseAmount(text, [...SIZES, ["B", 1]]);
}

function parseAmount(text: string, units: Units): number | null {
  const [, digits, unit] = /^([1-9]\d*) *(\w+)$/.exec(text) ?? [];
  const each = units.find(([name]) => name === unit)?.[1];
  return each === undefined ? null : Number(digits) * each;
}

/** A job's progress in percent: a number up to 1 is a fraction, and one up to 100 a percentage. */
export function percentOf(progress: unknown): number | undefined {
  if (typeof progress !== "number" || progress < 0 || progress > 100) return undefined;
  return progress <= 1 ? progress * 100 : progress;
}

/** A time with its zone, as `2026-12-31 18:00:00 GMT+1`. The default zone is the browser's. */
export function time(date: Date | null | undefined, timeZone?: string): string {
  if (!date) return "–";
  const named = date.toLocaleTimeString("en-US", { timeZone, timeZoneName: "short" });
  return `${date.toLocaleString("sv-SE", { timeZone })} ${named.split(" ").at(-1)}`;
}

/** Whether `text` contains `filter`, ignoring case. */
export function includes(text: string, filter: string): boolean {
  return filter === "" || text.toLowerCase().includes(filter.trim().toLowerCase());
}

/** Whether a payload contains `filter`, as it is stored or as a row shows it. */
export function payloadIncludes(
  bytes: Uint8Array | undefined,
  filter: string,
  isCut = false,
): boolean {
  if (includes(new TextDecoder().decode(bytes), filter)) return true;
  return bytes !== undefined && includes(oneLine(payloadText(bytes, "auto", isCut)), filter);
}

/** Joins the lines of indented JSON or of hex. */
export function oneLine(text: string): string {
  return text.replace(/\n */g, " ");
}

/** The bytes as text; `null` unless they are UTF-8 without control characters. */
export function readableText(bytes: Uint8Array, isCut = false): string | null {
  const text = utf8(bytes, isCut);
  return text === null || UNREADABLE.test(text) ? null : text;
}

/**
 * Formats a payload. Invalid UTF-8 falls back to hex, and invalid JSON to plain text. Only the
 * format `text` shows control characters as text.
 */
export function payloadText(bytes: Uint8Array, format: PayloadFormat, isCut = false): string {
  if (format === "hex") return hex(bytes);
  if (format === "text") return utf8(bytes, isCut) ?? hex(bytes);
  const text = readableText(bytes, isCut);
  if (text === null) return hex(bytes);
  return isJson(text, isCut) ? indented(text) : text;
}

function utf8(bytes: Uint8Array, isCut: boolean): string | null {
  try {
    const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
    return decoder.decode(bytes, { stream: isCut });
  } catch {
    return null;
  }
}

function hex(bytes: Uint8Array): string {
  const separator = (at: number) => at === 0 ? "" : at % HEX_LINE_BYTES === 0 ? "\n" : " ";
  return Array.from(bytes, (byte, at) => separator(at) + byte.toString(16).padStart(2, "0")).join(
    "",
  );
}

/** Whether `text` is JSON or, if it is truncated, starts like a JSON object or array. */
export function isJson(text: string, isCut: boolean): boolean {
  if (isCut) return /^\s*(\{\s*"|\[\s*[{["])/.test(text);
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Indents JSON text token by token, because parsing would round large numbers and drop repeated
 * keys.
 */
function indented(text: string): string {
  let depth = 0;
  const line = () => `\n${"  ".repeat(Math.min(depth, 32))}`;
  return text.replace(/"(?:[^"\\]|\\.)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    if (token === "{" || token === "[") depth++;
    if (token === "}" || token === "]") depth--;
    if (token === "{" || token === "[" || token === ",") return token + line();
    if (token === "}" || token === "]") return line() + token;
    return token === ":" ? ": " : token.trim();
  });
}
