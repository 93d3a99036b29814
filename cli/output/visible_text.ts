// Escapes untrusted text for display. Pure. A name cannot inject line breaks, terminal controls or
// invisible characters; text in any language is unchanged. `service/log/format.ts` does the same
// for log lines.

/** Legitimate joiners: inside emoji, and inside words of scripts that need them. */
const JOINERS = [
  /(?<=[\p{Extended_Pictographic}\p{Emoji_Modifier}\ufe0f])\u200d(?=\p{Extended_Pictographic})/v,
  /(?<=\p{Extended_Pictographic})\ufe0f|\ufe0f(?=\u20e3)/v,
  /(?<=[[\p{L}\p{M}]--[\p{scx=Latn}\p{scx=Grek}\p{scx=Cyrl}\p{sc=Zyyy}]])[\u200c\u200d](?=\p{L})/v,
].map(({ source }) => source).join("|");

/** Control characters, line separators, lone surrogates and invisible characters. */
const HIDDEN = new RegExp(
  `(?!${JOINERS})[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\p{Default_Ignorable_Code_Point}\\ufff9-\\ufffb]`,
  "gv",
);

const SHORT: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** Escapes line breaks and hidden characters in `text`, except those in `kept`. */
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
