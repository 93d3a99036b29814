// A job's output as one text. Rule: chunks that are JSON strings run on, as the words of an answer
// do, and any other chunk has a line of its own.

import { isJson, oneLine, payloadText } from "../ui/format.ts";

/** Of a longer output, only the end is shown. */
export const MAX_CHARACTERS = 64 * 1024;

/** A chunk as it is shown. */
export interface Piece {
  readonly text: string;
  readonly isLine: boolean;
}

export function pieceOf(chunk: Uint8Array): Piece {
  const text = payloadText(chunk, "auto");
  if (!isJson(text, false)) return { text, isLine: true };
  if (text.startsWith('"')) return { text: JSON.parse(text), isLine: false };
  return { text: oneLine(text), isLine: true };
}

/** The end of the text of all pieces. */
export function outputText(pieces: readonly Piece[]): { text: string; isCut: boolean } {
  let text = "";
  let precedesLine = false;
  for (let at = pieces.length - 1; at >= 0 && text.length <= MAX_CHARACTERS; at--) {
    const piece = pieces[at]!;
    const breaks = (piece.isLine || precedesLine) && text !== "" && !piece.text.endsWith("\n");
    text = piece.text + (breaks ? "\n" : "") + text;
    precedesLine = piece.isLine;
  }
  return { text: text.slice(-MAX_CHARACTERS), isCut: text.length > MAX_CHARACTERS };
}
