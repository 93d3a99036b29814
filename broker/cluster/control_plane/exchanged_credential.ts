// Obtains a broker's control plane tokens by exchanging the secret in its credentials file
// (spec/auth.md §10). The secret is reusable and nothing is written, so neither downtime nor a
// restore can lock the broker out.

import { ConfigError } from "@felix/service";
import type { Logger } from "@felix/service";
import { ControlPlaneError } from "./control_plane_client.ts";
import type { ControlPlane } from "./control_plane_client.ts";
import type { CredentialCounters } from "./node_credential.ts";

/** The fields of a credentials file that a broker uses. */
export interface CredentialSecret {
  readonly tenant: string;
  readonly name: string;
  readonly secret: string;
}

export interface ExchangedCredentialOptions {
  /** Reads the file; called for each exchange, so a rotated secret needs no restart. */
  readonly read: () => CredentialSecret;
  /** The control plane client; it must not send a token of its own. */
  readonly controlPlane: Pick<ControlPlane, "ask">;
  readonly counters: Pick<CredentialCounters, "refreshes">;
  readonly log: Pick<Logger, "error">;
  /** Wall clock milliseconds. */
  readonly nowMs: () => number;
}

const ANSWER_MS = 3000;
/** Minimum time between two exchanges. */
const RETRY_MS = 1000;

/** The secret in the text of a credentials file. @throws {ConfigError} `bad_file` */
export function parseCredentialSecret(path: string, text: string): CredentialSecret {
  try {
    const { tenant, name, secret } = JSON.parse(text);
    if ([tenant, name, secret].every((member) => typeof member === "string" && member !== "")) {
      return { tenant, name, secret };
    }
  } catch {
    // Invalid JSON is reported below, without the parser's message, which could quote the secret.
  }
  const advice = "write one with `felix credential create NAME --node ID`";
  throw new ConfigError(
    "bad_file",
    `FELIX_NODE_CREDENTIALS_FILE: ${path} is not a credentials file; ${advice}`,
  );
}

/** Fetches a token when a request needs one, and renews it after two thirds of its lifetime. */
export class ExchangedCredential {
  readonly #options: ExchangedCredentialOptions;
  #token: string | null = null;
  #endMs = 0;
  #dueMs = 0;
  #lastExchangeMs = -Infinity;
  /** Why the last exchange failed; `null`: it did not. */
  #failure: ControlPlaneError | null = null;
  #exchanging: Promise<void> | null = null;

  constructor(options: ExchangedCredentialOptions) {
    this.#options = options;
  }

  /** A valid token; waits for an exchange only when there is none. @throws {ControlPlaneError} */
  async token(signal: AbortSignal): Promise<string> {
    const now = this.#options.nowMs();
    if (now >= this.#dueMs && Math.abs(now - this.#lastExchangeMs) >= RETRY_MS) {
      this.#exchanging ??= this.#exchange(signal).finally(() => this.#exchanging = null);
    }
    if (now >= this.#endMs) await this.#exchanging;
    if (this.#token !== null && this.#options.nowMs() < this.#endMs) return this.#token;
    throw this.#failure ?? new ControlPlaneError("the broker has no token yet", null);
  }

  /**
   * Forces a new token exchange. Call it when the control plane refuses the token, as it may after
   * a restore.
   */
  refused(): void {
    this.#dueMs = 0;
  }

  /** Seconds for which the token is still valid. */
  expiresInSeconds(): number {
    return Math.max(0, (this.#endMs - this.#options.nowMs()) / 1000);
  }

  async #exchange(signal: AbortSignal): Promise<void> {
    const { read, controlPlane, counters: { refreshes }, log, nowMs } = this.#options;
    try {
      const { tenant, name, secret } = read();
      const answer = await controlPlane.ask<{ felix_token: string; expires_in: number }>(
        "POST",
        `/v1/tenants/${encodeURIComponent(tenant)}/token/credential`,
        { body: { name, secret, audience: "felix-controlplane" }, timeoutMs: ANSWER_MS, signal },
      );
      this.#token = answer.felix_token;
      this.#endMs = nowMs() + answer.expires_in * 1000;
      this.#dueMs = nowMs() + answer.expires_in * 1000 * 2 / 3;
      this.#failure = null;
      refreshes.ok++;
    } catch (error) {
      const isRefused = !(error instanceof ControlPlaneError) || error.status !== null;
      refreshes[isRefused ? "rejected" : "unavailable"]++;
      if (isRefused && this.#failure?.status !== 401) {
        log.error("the broker's credential cannot be used", {
          error,
          code: "credential_refused",
          hint: "`felix credential rotate` or `create --node ID` writes a new file for it",
        });
      }
      // If the control plane refused the secret, report 401, which callers retry: an operator may
      // still replace the credentials file.
      this.#failure = new ControlPlaneError((error as Error).message, isRefused ? 401 : null);
    }
    this.#lastExchangeMs = nowMs();
  }
}
