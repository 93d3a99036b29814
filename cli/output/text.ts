// Output formatting: tables, payloads, durations and JSON. Pure. In JSON, integers above 2^53
// become strings, and bytes that are not UTF-8 go in a separate base64 field.

import { visible, visibleJson } from "./visible_text.ts";

/** Formats a table with a header; numbers are right-aligned. */
export function table(head: readonly string[], given: readonly (readonly string[])[]): string {
  const rows = given.map((row) => row.map((cell) => visible(cell)));
  const isNumber = head.map((_, column) => {
    const cells = rows.map((row) => row[column]!).filter((cell) => cell !== "-");
    return cells.length > 0 && cells.every((cell) => /^\d[\da-z ]*$/.test(cell));
  });
  const widths = head.map((name, column) =>
    rows.reduce((width, row) => Math.max(width, row[column]!.length), name.length)
  );
  return [head, ...rows].map((row) => {
    const cells = row.map((cell, column) =>
      isNumber[column] ? cell.padStart(widths[column]!) : cell.padEnd(widths[column]!)
    );
    return `${cells.join("  ").trimEnd()}\n`;
  }).join("");
}

export function jsonLine(value: unknown): string {
  const text = JSON.stringify(value, (_, member) => {
    if (typeof member !== "bigint") return member;
    const number = Number(member);
    return Number.isSafeInteger(number) ? number : String(member);
  });
  return `${visibleJson(text)}\n`;
}

/** Encodes bytes as a JSON field: `name` if they are valid UTF-8, else `name_base64`. */
export function bytesMember(name: string, bytes: Uint8Array): Readonly<Record<string, string>> {
  try {
    return { [name]: new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes) };
  } catch {
    return { [`${name}_base64`]: bytes.toBase64() };
  }
}

/**
 * Decodes bytes for a terminal, escaping controls except tabs and, unless `isOneLine`, newlines.
 */
export function printable(bytes: Uint8Array, isOneLine = false): string {
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
  return visible(text, isOneLine ? "\t" : "\t\n");
}

/** Formats a duration in its two largest units, such as `3m 5s`. */
export function duration(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)}ms`;
  const seconds = Math.floor(ms / 1000);
  const units = [["d", 86_400], ["h", 3600], ["m", 60], ["s", 1]] as const;
  const first = units.findIndex(([, length]) => seconds >= length);
  let left = seconds;
  return units.slice(first, first + 2).map(([name, length]) => {
    const count = Math.floor(left / length);
    left -= count * length;
    return `${count}${name}`;
  }).join(" ");
}

/** Concatenates bytes and strings. */
export function joinBytes(pieces: readonly (Uint8Array | string)[]): Uint8Array {
  const encoder = new TextEncoder();
  const parts = pieces.map((piece) => typeof piece === "string" ? encoder.encode(piece) : piece);
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** Formats a size, such as `1.5 GiB`. */
export function size(bytes: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${units[power]}`;
}

/**
 * Makes the commands in a server's advice begin with `felix`, which has the flags of this call.
 * Commands that act on a directory take no such flags, and quoted names stay as they are.
 */
export function withPlace(advice: string, felix: string): string {
  const found = /(?<=[ =]\$?)(?:'[^']*'|\\')+|(?<!\S)felix(?= (?!server|cluster recover)[a-z])/g;
  return advice.replace(found, (text) => text === "felix" ? felix : text);
}
