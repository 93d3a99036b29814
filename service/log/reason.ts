// Turns errors into messages that name the root cause. The runtime's `fetch` reports only "fetch
// failed", and its causes describe protocol bytes when the real problem is a wrong URL.

/** Low-level error patterns and their plain explanations. */
const MEANINGS: readonly (readonly [RegExp, string])[] = [
  [/InvalidContentType/, "https was requested, but the server speaks http"],
  [/invalid HTTP version parsed/, "http was requested, but the server speaks https"],
  [/UnknownIssuer/, "its certificate is signed by an untrusted CA"],
  [/invalid peer certificate: (?:certificate )?expired.*/i, "its certificate has expired"],
  [/dns error: .*/, "there is no such host"],
];

/** The message of `error`, followed by its cause if that adds information. */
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
  // Drop `fetch`'s "error sending request" prefix: the log line already names the request.
  return message.replace(/^error sending request .*?: (?:client error \(\w+\): )?/, "");
}
