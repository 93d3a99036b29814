// Why something failed, in words that name the cause. The runtime's `fetch` says only that it
// failed, and what lies below it speaks of bytes where the address is wrong.

/** What lower layers say, and what is the matter. */
const MEANINGS: readonly (readonly [RegExp, string])[] = [
  [/InvalidContentType/, "https was requested, but the server speaks http"],
  [/invalid HTTP version parsed/, "http was requested, but the server speaks https"],
  [/UnknownIssuer/, "its certificate is signed by an untrusted CA"],
  [/invalid peer certificate: (?:certificate )?expired.*/i, "its certificate has expired"],
  [/dns error: .*/, "there is no such host"],
];

/** Why `error` came about: its own message, and what began it where that says more. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { message, cause } = error;
  if (cause === undefined) return meaningOf(message);
  const began = reasonOf(cause);
  if (message === "fetch failed") return began;
  return message.includes(began) ? message : `${message}: ${began}`;
}

function meaningOf(message: string): string {
  const known = MEANINGS.find(([pattern]) => pattern.test(message));
  if (known !== undefined) return known[1];
  // The address is in the line already, and so is that it was a request.
  return message.replace(/^error sending request .*?: (?:client error \(\w+\): )?/, "");
}
