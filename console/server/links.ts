// One-time sign-in links, for a process on the user's machine that already holds tokens. Rule: a
// code works once, and travels in the fragment of a URL, which browsers do not send.

import type { Audience, LinkSession } from "./contract.ts";

/** Browsers that can be signed in at once; one more signs out the oldest. */
const MAX_SESSIONS = 64;

/** Options of `SignInLinks`. */
export interface LinkOptions {
  /** The namespace that the page opens. */
  readonly namespace: string;
  /** A current token. */
  readonly token: (audience: Audience) => Promise<string>;
  /** Called when a link was used, once the next one is valid. */
  readonly onUsed: () => void;
}

function newSecret(): string {
  return crypto.getRandomValues(new Uint8Array(24)).toHex();
}

/** The link that is valid now, and the sessions that earlier ones started. */
export class SignInLinks {
  readonly #options: LinkOptions;
  readonly #sessions = new Set<string>();
  /** A set, so that lookup time does not leak a matching prefix. */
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
