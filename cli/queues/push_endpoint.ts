// The endpoint of `felix push` (spec/http.md §9): its secrets, and when to leave it alone. Rule: of
// its URL, only the origin appears in an error, because anyone who may inspect a job reads those.

import { Buffer } from "node:buffer";
import { unescape } from "node:querystring";

/** Shorter parts of a path or query are no secrets by themselves, and occur in ordinary text. */
const MIN_PART_LENGTH = 8;
/** The pause after a 429 without `Retry-After`; it doubles while the 429s continue. */
const PAUSE_MS = { first: 1000, max: 60_000 };

/** A URL to post to. */
export interface Endpoint {
  /** The URL without user and password. */
  readonly url: URL;
  /** The `Authorization` for the URL's user and password, if it has any. */
  readonly headers: Readonly<Record<string, string>>;
  /** Removes the URL's user, password, path and query from a text. */
  redact(text: string): string;
}

export function endpointOf({ origin, username, password, pathname, search }: URL): Endpoint {
  const hasUser = username !== "" || password !== "";
  const basic = hasUser ? Buffer.from(unescape(`${username}:${password}`)).toString("base64") : "";
  const parts = (pathname + search).split(/[/?&=]/).filter((part) =>
    part.length >= MIN_PART_LENGTH
  );
  const secrets = [
    pathname + search,
    pathname,
    search.slice(1),
    username,
    password,
    basic,
    ...parts,
  ]
    .flatMap((secret) => [secret, unescape(secret)])
    .filter((secret) => secret !== "" && secret !== "/")
    .sort((one, other) => other.length - one.length);
  return {
    url: new URL(origin + pathname + search),
    headers: hasUser ? { authorization: `Basic ${basic}` } : {},
    redact: (text) => secrets.reduce((rest, secret) => rest.replaceAll(secret, "…"), text),
  };
}

/** Decides how long an endpoint that responds with 429 gets no requests. */
export class Throttle {
  /** The time at which the latest pause ends. */
  untilMs = 0;
  #nextPauseMs = PAUSE_MS.first;

  /** Notes a response and the delay that it asks for; returns whether to pause. */
  note(status: number, delayMs: number | null, nowMs: number): boolean {
    // Requests that were in flight when a pause began neither double nor reset the next one.
    const isPaused = nowMs < this.untilMs;
    if (status !== 429) {
      if (!isPaused) this.#nextPauseMs = PAUSE_MS.first;
      return false;
    }
    this.untilMs = Math.max(this.untilMs, nowMs + (delayMs ?? (isPaused ? 0 : this.#nextPauseMs)));
    if (!isPaused) this.#nextPauseMs = Math.min(2 * this.#nextPauseMs, PAUSE_MS.max);
    return true;
  }
}
