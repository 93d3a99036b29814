// Text that others wrote, for a person's eyes. Pure. Rule: whoever names a thing decides neither
// where a line ends nor what a terminal does, and nothing in a name is invisible; text of any
// language stays as it is. `service/log/format.ts` holds log lines to the same rule.

/** Joiners within pictures, and within words of scripts that are written with them. */
const JOINERS = [
  /(?<=[\p{Extended_Pictographic}\p{Emoji_Modifier}\ufe0f])\u200d(?=\p{Extended_Pictographic})/v,
  /(?<=\p{Extended_Pictographic})\ufe0f|\ufe0f(?=\u20e3)/v,
  /(?<=[[\p{L}\p{M}]--[\p{scx=Latn}\p{scx=Grek}\p{scx=Cyrl}\p{sc=Zyyy}]])[\u200c\u200d](?=\p{L})/v,
].map(({ source }) => source).join("|");

/** Controls, breaks of lines, halves of characters, and what is there without being seen. */
const HIDDEN = new RegExp(
  `(?!${JOINERS})[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\p{Default_Ignorable_Code_Point}\\ufff9-\\ufffb]`,
  "gv",
);

const SHORT: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** `text` on one line, with escapes for what would not be seen; `kept` stays all the same. */
export function visible(text: string, kept = ""): string {
  return text.replace(HIDDEN, (character) => {
    if (kept.includes(character)) return character;
    const code = character.codePointAt(0)!.toString(16);
    if (code.length > 4) return `\\u{${code}}`;
    return SHORT[character] ??
      (code.length > 2 ? `\\u${code.padStart(4, "0")}` : `\\x${code.padStart(2, "0")}`);
  });
}

/** One line of JSON with escapes for hidden characters; it parses to the same value. */
export function visibleJson(json: string): string {
  const escape = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return json.replace(HIDDEN, (character) => character.split("").map(escape).join(""));
}
