// The text in which a cache value is edited. Rule: saving unchanged text stores the same bytes.

import { refuseInput } from "../ui/action.tsx";
import { type PayloadFormat, payloadText, readableText } from "../ui/format.ts";

/** A text area turns every line end into LF, so text with CRLF is a form of its own. */
export type ValueForm = "text" | "text with CRLF" | "hex";

/** The form and the text in which to edit a value that is shown in `format`. */
export function editable(bytes: Uint8Array, format: PayloadFormat): [ValueForm, string] {
  const text = format === "hex" ? null : readableText(bytes);
  if (text !== null && !text.includes("\r")) return ["text", text];
  if (text !== null && !/\r(?!\n)|(?<!\r)\n/.test(text)) {
    return ["text with CRLF", text.replaceAll("\r\n", "\n")];
  }
  return ["hex", payloadText(bytes, "hex")];
}

/** The bytes that `text` stands for. @throws {InvalidArgumentError} it is not valid hex */
export function bytesOf(text: string, form: ValueForm): Uint8Array {
  if (form !== "hex") {
    return new TextEncoder().encode(form === "text" ? text : text.replaceAll("\n", "\r\n"));
  }
  if (!/^\s*([\da-f]{2}\s*)*$/i.test(text)) {
    refuseInput("The value is not hex. Write two digits for each byte, as `00 ff 10`.");
  }
  return Uint8Array.fromHex(text.replace(/\s/g, ""));
}
