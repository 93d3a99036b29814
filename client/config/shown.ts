// What an error may quote from a file that can hold a secret. Pure.

/** `text` if it is short and in lower case, like a key or a setting and unlike a token. */
export function shown(text: string): string {
  return /^[a-z\d_.-]{0,31}$/.test(text) ? text : "(not shown, since it may be a secret)";
}
