// The token that this broker shows the control plane (spec/auth.md §10): given by the settings, and
// renewed here when there is a refresh token. Rule: a refresh token is good for one renewal, so the
// next one is on the device before what came with it is used.

import type { Logger } from "@felix/service";
import { decodeJwt } from "jose";
import { backoffMs } from "../../replication/mod.ts";
import type { ControlPlane } from "./control_plane_client.ts";
import { ControlPlaneError } from "./control_plane_client.ts";

/** What a token says of itself, unverified. */
export interface TokenFacts {
  /** `null`: nobody's. */
  readonly tenant: string | null;
  /** Wall clock milliseconds; `Infinity`: it says nothing about an end. */
  readonly expiresMs: number;
  /** From its making to its end. */
  readonly lifeMs: number;
}

/** A file whose content is replaced in one step. */
export interface RefreshTokenFile {
  /** @throws what the file system says */
  read(): string;
  /** Resolves when it is on the device. */
  write(text: string): Promise<void>;
}

export interface CredentialCounters {
  /** Renewals with the refresh token. */
  readonly refreshes: { ok: number; rejected: number; unavailable: number };
  /** Tokens that somebody put in the place of the one before. */
  readonly rotations: { ok: number; rejected: number };
}

/** What a credential needs. */
export interface NodeCredentialOptions {
  /** The token of the settings, as it is now. @throws what the file system says */
  readonly given: () => string;
  /** `null`: whoever gives the token replaces it. */
  readonly refreshFile: RefreshTokenFile | null;
  /** Asked without a token. */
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

/** Between two looks at whether a renewal is due. */
const LOOK_MS = 30_000;
const FIRST_RETRY_MS = 1000;
const LAST_RETRY_MS = 60_000;
/**
 * For one instance, and for all of them. A request that is given up may have spent the token: the
 * next one has to come while the control plane still takes it again, for 30 s unless
 * `FELIX_REFRESH_REUSE_GRACE_SECONDS` says otherwise.
 */
const ANSWER_MS = 5000;
const RENEWAL_MS = 15_000;

/** The credential of one broker. */
export class NodeCredential {
  readonly #options: NodeCredentialOptions;
  /** What the settings said last; `null`: nothing yet. */
  #given: string | null = null;
  #isUnreadable = false;
  #token = "";
  #facts = factsOf("");
  /** When it ends, by this clock. */
  #endMs = Infinity;
  #dueMs = Infinity;
  /** Came with a renewal and is not kept yet. */
  #unkept: Renewed | null = null;
  /** A refresh token that is good for nothing any more. */
  #refused: string | null = null;

  constructor(options: NodeCredentialOptions) {
    this.#options = options;
  }

  /** What to show, as it is now. */
  token(): string {
    this.#look();
    return this.#token;
  }

  /** Seconds for which it holds; -1: it says nothing about an end. */
  expiresInSeconds(): number {
    const leftMs = this.#endMs - this.#options.nowMs();
    return leftMs === Infinity ? -1 : Math.max(0, leftMs / 1000);
  }

  /** Renews the token once if it is time. Never rejects; answers whether all is well. */
  async renewIfDue(): Promise<boolean> {
    const { refreshFile, nowMs, counters: { refreshes }, log } = this.#options;
    this.#look();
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

  /** Keeps the token valid until `signal` is aborted; what has begun by then is finished. */
  async run(signal: AbortSignal): Promise<void> {
    if (this.#options.refreshFile === null) return;
    for (let failures = 0; !signal.aborted;) {
      const isWell = await this.renewIfDue();
      const untilDue = Math.max(this.#dueMs - this.#options.nowMs(), 0);
      const retryMs = backoffMs(FIRST_RETRY_MS, LAST_RETRY_MS, failures);
      await this.#options.sleep(isWell ? Math.min(untilDue, LOOK_MS) : retryMs, signal);
      failures = isWell ? 0 : failures + 1;
    }
  }

  /** Takes a token that somebody has put in the place of the one before, if it is good for more. */
  #look(): void {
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
    const { tenant, expiresMs } = factsOf(token);
    if (before === null) return this.#take(token, expiresMs - nowMs());
    const holds = tenant !== null && expiresMs > nowMs();
    rotations[holds ? "ok" : "rejected"]++;
    if (holds) this.#take(token, expiresMs - nowMs());
    else log.warn("the new control plane token is invalid; keeping the previous one");
  }

  async #renew(file: RefreshTokenFile): Promise<void> {
    if (this.#unkept === null) {
      const refresh_token = file.read().trim();
      if (refresh_token === this.#refused) {
        throw new ControlPlaneError("the file still holds the rejected refresh token", 403);
      }
      this.#unkept = await this.#ask(refresh_token);
    }
    const { felix_token, refresh_token } = this.#unkept;
    await file.write(`${refresh_token}\n`);
    this.#unkept = null;
    // It was made a moment ago, whatever the clocks say.
    this.#take(felix_token, factsOf(felix_token).lifeMs);
  }

  async #ask(refresh_token: string): Promise<Renewed> {
    const path = `/v1/tenants/${encodeURIComponent(this.#facts.tenant ?? "")}/token/refresh`;
    const [timeoutMs, signal] = [ANSWER_MS, AbortSignal.timeout(RENEWAL_MS)];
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
    this.#facts = factsOf(token);
    this.#endMs = now + leftMs;
    this.#dueMs = now + leftMs * 2 / 3;
  }
}

/** What `token` says of itself; nothing, if it cannot be read. */
export function factsOf(token: string): TokenFacts {
  try {
    const { tid, exp = Infinity, iat = 0 } = decodeJwt(token);
    const tenant = typeof tid === "string" ? tid : null;
    return { tenant, expiresMs: exp * 1000, lifeMs: (exp - iat) * 1000 };
  } catch {
    return { tenant: null, expiresMs: Infinity, lifeMs: Infinity };
  }
}
