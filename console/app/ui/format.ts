// Numbers, times and bytes as text.

const DURATIONS = [["d", 86_400_000], ["h", 3_600_000], ["min", 60_000], ["s", 1000]] as const;
const SIZES = [["TiB", 2 ** 40], ["GiB", 2 ** 30], ["MiB", 2 ** 20], ["KiB", 2 ** 10]] as const;
const HEX_LINE_BYTES = 16;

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

/** A job's progress in percent: a number up to 1 is a fraction, and one up to 100 a percentage. */
export function percentOf(progress: unknown): number | undefined {
  if (typeof progress !== "number" || progress < 0 || progress > 100) return undefined;
  return progress <= 1 ? progress * 100 : progress;
}

/** A local time, as `2026-12-31 18:00:00`. */
export function time(date: Date | null | undefined): string {
  return date?.toLocaleString("sv-SE") ?? "–";
}

/** Whether `text` contains `filter`, ignoring case. */
export function includes(text: string, filter: string): boolean {
  return filter === "" || text.toLowerCase().includes(filter.trim().toLowerCase());
}

/** Formats a payload. Invalid UTF-8 falls back to hex, and invalid JSON to plain text. */
export function payloadText(bytes: Uint8Array, format: PayloadFormat, isCut = false): string {
  if (format === "hex") return hex(bytes);
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(bytes, { stream: isCut });
    return format !== "text" && isJson(text, isCut) ? indented(text) : text;
  } catch {
    return hex(bytes);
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
