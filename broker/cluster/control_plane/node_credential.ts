// The broker's token for the control plane (spec/auth.md §10): taken from the settings, and renewed
// here if there is a refresh token. Rule: a refresh token works once, so its successor is fsynced
// before the new access token is used.

import type { Logger } from "@felix/service";
import { decodeJwt } from "jose";
import { backoffMs } from "../../replication/mod.ts";
import type { ControlPlane } from "./control_plane_client.ts";
import { ControlPlaneError } from "./control_plane_client.ts";

export interface TokenClaims {
  /** `null` if the token names no tenant. */
  readonly tenant: string | null;
  /** Expiry time in wall-clock milliseconds; `Infinity` if the token does not expire. */
  readonly expiresMs: number;
  /** Milliseconds from the token's issue to its expiry. */
  readonly lifeMs: number;
}

/** A file that is replaced atomically. */
export interface RefreshTokenFile {
  /** Returns the file's text. @throws the file system's error */
  read(): string;
  /** Resolves when the text is fsynced. */
  write(text: string): Promise<void>;
}

export interface CredentialCounters {
  /** Renewals with the refresh token. */
  readonly refreshes: { ok: number; rejected: number; unavailable: number };
  /** How often a changed token, as in a rewritten token file, was adopted and rejected. */
  readonly rotations: { ok: number; rejected: number };
}

export interface NodeCredentialOptions {
  /** Reads the configured token. @throws the file system's error */
  readonly given: () => string;
  /** The file with the refresh token; `null` if the token is renewed externally. */
  readonly refreshFile: RefreshTokenFile | null;
  /** The control plane client; it must not send a token of its own. */
  readonly controlPlane: ControlPlane;
  readonly counters: CredentialCounters;
  readonly log: Logger;
  /** Wall clock milliseconds. */
  readonly nowMs: () => number;
  /** Resolves after `ms`, or at once when `signal` is aborted. */
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

interface Renewed {
  readonly felix_token: string;
  readonly refresh_token: string;
}

/** Interval between checks whether a renewal is due. */
const CHECK_MS = 30_000;
const FIRST_RETRY_MS = 1000;
const LAST_RETRY_MS = 60_000;
/**
 * Timeouts of a token renewal, for one control plane instance and for all. A request that timed out
 * may have spent the refresh token, so the retry must fall within
 * `FELIX_REFRESH_REUSE_GRACE_SECONDS` (30 s by default).
 */
const ANSWER_MS = 5000;
const RENEWAL_MS = 15_000;

export class NodeCredential {
  readonly #options: NodeCredentialOptions;
  /** The configured token when it was last read; `null`: not read yet. */
  #given: string | null = null;
  #isUnreadable = false;
  #token = "";
  #claims = claimsOf("");
  /** When the token expires, by this machine's clock. */
  #endMs = Infinity;
  #dueMs = Infinity;
  /** The result of a renewal whose new refresh token has not been written to its file yet. */
  #unstored: Renewed | null = null;
  /** A refresh token that the control plane has rejected. */
  #refused: string | null = null;

  constructor(options: NodeCredentialOptions) {
    this.#options = options;
  }

  token(): string {
    this.#reload();
    return this.#token;
  }

  /** Seconds until the token expires; -1: never. */
  expiresInSeconds(): number {
    const leftMs = this.#endMs - this.#options.nowMs();
    return leftMs === Infinity ? -1 : Math.max(0, leftMs / 1000);
  }

  /** Renews the token if that is due. Never rejects; returns false if the renewal failed. */
  async renewIfDue(): Promise<boolean> {
    const { refreshFile, nowMs, counters: { refreshes }, log } = this.#options;
    this.#reload();
    if (refreshFile === null || nowMs() < this.#dueMs) return true;
    try {
      await this.#renew(refreshFile);
      refreshes.ok++;
      return true;
    } catch (error) {
      const isRefused = error instanceof ControlPlaneError && error.status !== null;
      refreshes[isRefused ? "rejected" : "unavailable"]++;
      const expires_in_seconds = Math.round(this.expiresInSeconds());
      if (isRefused) {
        log.error("the refresh token is no longer accepted; write a new one to its file", {
          error,
          code: "refresh_refused",
          expires_in_seconds,
          hint: "`felix token exchange ID-TOKEN --save FILE` rewrites both files",
        });
      } else log.warn("the token could not be renewed", { error, expires_in_seconds });
      return false;
    }
  }

  /** Renews the token until `signal` is aborted. A renewal in flight is completed. */
  async run(signal: AbortSignal): Promise<void> {
    if (this.#options.refreshFile === null) return;
    for (let failures = 0; !signal.aborted;) {
      const isOk = await this.renewIfDue();
      const untilDue = Math.max(this.#dueMs - this.#options.nowMs(), 0);
      const retryMs = backoffMs(FIRST_RETRY_MS, LAST_RETRY_MS, failures);
      await this.#options.sleep(isOk ? Math.min(untilDue, CHECK_MS) : retryMs, signal);
      failures = isOk ? 0 : failures + 1;
    }
  }

  /** Switches to the configured token if it has changed and is valid. */
  #reload(): void {
    const { given, counters: { rotations }, log, nowMs } = this.#options;
    const before = this.#given;
    let token: string;
    try {
      token = given();
      this.#isUnreadable = false;
    } catch (error) {
      if (!this.#isUnreadable) {
        log.warn("the token for the control plane cannot be read", { error });
      }
      this.#isUnreadable = true;
      return;
    }
    if (token === before) return;
    this.#given = token;
    const { tenant, expiresMs } = claimsOf(token);
    if (before === null) return this.#take(token, expiresMs - nowMs());
    const holds = tenant !== null && expiresMs > nowMs();
    rotations[holds ? "ok" : "rejected"]++;
    if (holds) this.#take(token, expiresMs - nowMs());
    else log.warn("the new control plane token is invalid; keeping the previous one");
  }

  async #renew(file: RefreshTokenFile): Promise<void> {
    if (this.#unstored === null) {
      const refresh_token = file.read().trim();
      if (refresh_token === this.#refused) {
        throw new ControlPlaneError("the file still holds the rejected refresh token", 403);
      }
      this.#unstored = await this.#ask(refresh_token);
    }
    const { felix_token, refresh_token } = this.#unstored;
    await file.write(`${refresh_token}\n`);
    this.#unstored = null;
    // Use the token's lifetime rather than its expiry time, so that clock skew does not matter.
    this.#take(felix_token, claimsOf(felix_token).lifeMs);
  }

  async #ask(refresh_token: string): Promise<Renewed> {
    const path = `/v1/tenants/${encodeURIComponent(this.#claims.tenant ?? "")}/token/refresh`;
    const timeoutMs = ANSWER_MS;
    const signal = AbortSignal.timeout(RENEWAL_MS);
    const body = { refresh_token };
    try {
      return await this.#options.controlPlane.ask("POST", path, { body, timeoutMs, signal });
    } catch (error) {
      if (error instanceof ControlPlaneError && error.status === 403) this.#refused = refresh_token;
      throw error;
    }
  }

  #take(token: string, leftMs: number): void {
    const now = this.#options.nowMs();
    this.#token = token;
    this.#claims = claimsOf(token);
    this.#endMs = now + leftMs;
    this.#dueMs = now + leftMs * 2 / 3;
  }
}

/** Reads the claims of `token`; an unreadable token has none. */
export function claimsOf(token: string): TokenClaims {
  try {
    const { tid, exp = Infinity, iat = 0 } = decodeJwt(token);
    const tenant = typeof tid === "string" ? tid : null;
    return { tenant, expiresMs: exp * 1000, lifeMs: (exp - iat) * 1000 };
  } catch {
    return { tenant: null, expiresMs: Infinity, lifeMs: Infinity };
  }
}
