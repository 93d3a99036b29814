// Decodes a user-edited text file. A byte order mark, as Windows editors and PowerShell write,
// selects the encoding and is stripped.

import { encodingLibrary } from "./libraries.ts";

/** Decodes UTF-8, or UTF-16 that begins with a byte order mark. A lone CR becomes a line feed. */
export function decodeFile(bytes: Uint8Array): string {
  return encodingLibrary().legacyHookDecode(bytes).replace(/\r(?!\n)/g, "\n");
}
