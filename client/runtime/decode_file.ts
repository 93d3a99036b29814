// Decodes a user-edited text file. A byte order mark, as Windows editors and PowerShell write,
// selects the encoding and is stripped.

/** Decodes UTF-8, or UTF-16 that begins with a byte order mark. A lone CR becomes a line feed. */
export function decodeFile(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes).replace(/\r(?!\n)/g, "\n");
}

/** The encoding of text that begins with these bytes. */
export function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xFF && second === 0xFE) return "utf-16le";
  return first === 0xFE && second === 0xFF ? "utf-16be" : "utf-8";
}
