// Builds the `felix` commands that errors, findings and the console offer for pasting. Pure. Rule:
// the shell and then `felix` read every name back exactly, and the text has no control character.
// It is in this package because the client and both servers need it.

/** Flags by name, without dashes. `true` is a flag without a value; `false` is left out. */
export type OfferedFlags = Readonly<Record<string, string | number | bigint | boolean | undefined>>;

/** A word of the command's name, an argument, or flags. */
export type OfferedWord = string | OfferedFlags;

const PLAIN = /^[\w@%+:,./-][\w@%+=:,./-]*$/;
/** What a terminal would obey, hide or show as an escape. */
const HIDDEN = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\ufff9-\ufffb]/u;

/** Quotes a word for a POSIX shell. Hidden characters need the `$'…'` of POSIX.1-2024. */
function quoted(word: string): string {
  if (PLAIN.test(word)) return word;
  if (!HIDDEN.test(word)) return `'${word.replaceAll("'", `'\\''`)}'`;
  // Quotes are in octal too, so that an older shell, which reads a plain '…', runs nothing.
  const escaped = word.replace(/[^\w .-]/gu, (character) => {
    const bytes = [...new TextEncoder().encode(character)];
    return bytes.map((byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");
  });
  return `$'${escaped}'`;
}

/** Quotes a path for the shells of Windows, whose paths cannot contain a double quote. */
export function quotedForWindows(path: string): string {
  return PLAIN.test(path) ? path : `"${path}"`;
}

/**
 * The command line `felix WORDS`. `--context` comes first and the other flags last, except that
 * the arguments from the first one with a leading dash on follow a `--`.
 */
export function offeredCommand(words: readonly OfferedWord[], quote = quoted): string {
  const given = words.flatMap((word) => typeof word === "string" ? [] : Object.entries(word));
  const flagsOf = (flags: typeof given): string[] =>
    flags.flatMap(([name, value]) => {
      if (value === undefined || value === false) return [];
      if (value === true) return [`--${name}`];
      const text = String(value);
      return [`--${name}${text.startsWith("-") ? "=" : " "}${quote(text)}`];
    });
  const positional = words.filter((word) => typeof word === "string");
  const dashAt = positional.findIndex((word) => word.startsWith("-"));
  const dashed = dashAt < 0 ? [] : ["--", ...positional.splice(dashAt)];
  return [
    "felix",
    ...flagsOf(given.filter(([name]) => name === "context")),
    ...positional.map((word) => quote(word)),
    ...flagsOf(given.filter(([name]) => name !== "context")),
    ...dashed.map((word) => quote(word)),
  ].join(" ");
}
