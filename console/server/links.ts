// One-time sign-in links, for a process on the user's machine that already holds tokens. Rule: a
// code works once, and travels in the fragment of a URL, which browsers do not send.

import type { Audience, LinkSession } from "./contract.ts";

/** Maximum concurrent sessions; a new one beyond this ends the oldest. */
const MAX_SESSIONS = 64;

/** Options of `SignInLinks`. */
export interface LinkOptions {
  /** The namespace that the page opens. */
  readonly namespace: string;
  /** Returns a valid token for an audience. */
  readonly token: (audience: Audience) => Promise<string>;
  /** Called after a link has been redeemed and the next link is valid. */
  readonly onUsed: () => void;
}

function newSecret(): string {
  return crypto.getRandomValues(new Uint8Array(24)).toHex();
}

/** Holds the currently valid sign-in link and the sessions started by earlier links. */
export class SignInLinks {
  readonly #options: LinkOptions;
  readonly #sessions = new Set<string>();
  /** The valid code. Held in a set, so that lookup time does not leak a matching prefix. */
  readonly #codes = new Set([newSecret()]);

  /** Starts with one valid link. */
  constructor(options: LinkOptions) {
    this.#options = options;
  }

  /** The valid link, for a console at `address`. */
  link(address: string): string {
    return `${address}#code=${[...this.#codes][0]}`;
  }

  /** Redeems a code; `null` if it is not the valid one. */
  redeem(code: string): LinkSession | null {
    if (!this.#codes.delete(code)) return null;
    this.#codes.add(newSecret());
    const secret = newSecret();
    this.#sessions.add(secret);
    if (this.#sessions.size > MAX_SESSIONS) this.end([...this.#sessions][0]!);
    this.#options.onUsed();
    return { secret, namespace: this.#options.namespace };
  }

  /** A token for a session; `null` if there is no such session. */
  async token(secret: string, audience: Audience): Promise<string | null> {
    return this.#sessions.has(secret) ? await this.#options.token(audience) : null;
  }

  /** Ends a session. */
  end(secret: string): void {
    this.#sessions.delete(secret);
  }
}
