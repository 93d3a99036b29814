// The principal of a Kafka connection (spec/kafka.md §3). Rules: a connection never changes its
// principal, and it ends when its token expires or is revoked. A transient failure,
// such as an unreachable control plane, closes the connection without a response, since clients
// treat every authentication error as final.

import { claimsOf, type CredentialTokens } from "@felix/gateway/credentials";
import { ErrorCode } from "@felix/kafka";
import type { Request, Response } from "@felix/kafka";
import { AuthRefused, type Grants } from "../auth/grants.ts";
import type { BrokerContext } from "../server/context.ts";
import { ConnectionSeats } from "../server/quotas/connection_seats.ts";
import { verifyUnrevoked, whyEnded } from "../server/revocation.ts";
import type { Credentials } from "./credentials.ts";
import { MECHANISMS, parseSasl, type SaslClaim } from "./sasl.ts";
import type { AdminToken } from "./topic_admin.ts";

/** How often a connection that logged in with a credential switches to its newest token. */
const RENEW_MS = 10_000;

/** An authenticated client. The object is replaced whenever its token is renewed. */
export interface Caller {
  readonly tenant: string;
  readonly namespace: string;
  readonly grants: Grants;
  /** The token that is sent to the control plane on the client's behalf. */
  readonly adminToken: AdminToken;
  /** Caches the last group for which the `group.consume` check succeeded. */
  allowedGroup?: string;
}

class Refused extends Error {
  constructor(message: string, readonly isFinal = true) {
    super(message);
  }
}

export class Authentication {
  /** The authenticated client; `null` until authentication succeeds. */
  caller: Caller | null = null;
  /** Whether the connection must close after the response. */
  hasFailed = false;
  /** Whether the next frame is a SASL message without a header, as after SaslHandshake 0. */
  expectsBareMessage = false;
  readonly #broker: BrokerContext;
  readonly #credentials: Credentials;
  readonly #remoteHost: string;
  readonly #onRefused: (reason: string) => void;
  readonly #seats = new ConnectionSeats();
  readonly #openedMs: number;
  /** The SASL mechanism that SaslHandshake chose, until the SaslAuthenticate that follows it. */
  #mechanism: string | null = null;
  #tokens: CredentialTokens | null = null;
  #renewMs = Infinity;
  #isReleased = false;

  constructor(
    broker: BrokerContext,
    credentials: Credentials,
    remoteHost: string,
    onRefused: (reason: string) => void,
  ) {
    this.#broker = broker;
    this.#credentials = credentials;
    this.#remoteHost = remoteHost;
    this.#onRefused = onRefused;
    this.#openedMs = broker.nowMs();
  }

  /** Whether the client must authenticate before it sends anything else. */
  get isRequired(): boolean {
    return this.caller === null && this.#broker.settings.kafka.anonymousToken === null;
  }

  /** Handles SaslHandshake, which chooses the mechanism. */
  handshake({ mechanism }: Request<"SaslHandshake">, version: number): Response<"SaslHandshake"> {
    const errorCode = MECHANISMS.includes(mechanism)
      ? ErrorCode.NONE
      : ErrorCode.UNSUPPORTED_SASL_MECHANISM;
    this.expectsBareMessage = version === 0;
    if (errorCode === ErrorCode.NONE) this.#mechanism = mechanism;
    else this.hasFailed = true;
    return { errorCode, mechanisms: MECHANISMS };
  }

  /** Handles SaslAuthenticate, which completes the exchange. */
  async authenticate(
    { authBytes }: Request<"SaslAuthenticate">,
  ): Promise<Response<"SaslAuthenticate"> | "close"> {
    const mechanism = this.#mechanism;
    this.#mechanism = null;
    this.expectsBareMessage = false;
    try {
      const claim = mechanism === null
        ? "send SaslHandshake first"
        : parseSasl(mechanism, authBytes);
      if (typeof claim === "string") throw new Refused(claim);
      const { grants } = await this.#accept(claim);
      // Report no session lifetime to a client that logged in with a credential rather than a
      // token: the broker renews that token itself.
      const leftMs = Math.floor(grants.expiresAtSeconds * 1000 - this.#broker.wallMs());
      return { sessionLifetimeMs: this.#tokens === null ? Math.max(1000, leftMs) : 0 };
    } catch (error) {
      const { message, isFinal } = this.#refusalOf(error);
      this.hasFailed = true;
      if (!isFinal) return "close";
      return { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage: message };
    }
  }

  /** The caller of a connection without SASL; `null`: those are not allowed. */
  async anonymous(): Promise<Caller | null> {
    const token = this.#broker.settings.kafka.anonymousToken;
    if (token === null || this.#mechanism !== null) return null;
    try {
      return await this.#accept({ tenant: null, namespace: null, proof: { token } });
    } catch (error) {
      this.#refusalOf(error);
      return null;
    }
  }

  /** Returns why the connection must close now, or `null`. Also renews its token when due. */
  check(nowMs: number): string | null {
    const broker = this.#broker;
    if (this.caller === null) {
      const authTimeoutMs = broker.settings.kafka.authTimeoutMs ?? broker.settings.authTimeoutMs;
      const isLate = authTimeoutMs > 0 && nowMs - this.#openedMs > authTimeoutMs;
      return isLate && this.isRequired ? "it did not authenticate in time" : null;
    }
    if (nowMs >= this.#renewMs) void this.#renew(this.caller, this.#tokens!);
    return whyEnded(broker, this.caller.grants);
  }

  /** Releases the connection's share of the connection quotas. Call it once it has closed. */
  release(): void {
    this.#isReleased = true;
    this.#seats.release();
  }

  async #accept({ proof, ...claim }: SaslClaim): Promise<Caller> {
    const broker = this.#broker;
    const tenant = claim.tenant ?? ("token" in proof ? String(claimsOf(proof.token)["tid"]) : "");
    const namespace = claim.namespace ?? broker.settings.kafka.defaultNamespace;
    const tokens = "token" in proof ? null : await this.#exchange(tenant, proof.name, proof.secret);
    const token = "token" in proof ? proof.token : await tokens!.broker.token();
    const grants = await verifyUnrevoked(broker, tenant, token);
    const before = this.caller ?? { tenant, namespace, grants };
    const isSame = before.tenant === tenant && before.namespace === namespace &&
      before.grants.subject === grants.subject;
    if (!isSame) throw new Refused("a connection cannot change its principal or namespace");
    const quota = this.#isReleased ? null : broker.quotas?.of(grants);
    const refusal = quota ? this.#seats.take(quota) : null;
    if (refusal !== null) throw new Refused(refusal.message);
    this.#tokens = tokens;
    this.#renewMs = tokens === null ? Infinity : broker.nowMs() + RENEW_MS;
    this.caller = { tenant, namespace, grants, adminToken: tokens?.controlPlane ?? token };
    return this.caller;
  }

  #exchange(tenant: string, name: string, secret: string): Promise<CredentialTokens> {
    const tokens = this.#credentials.exchange(tenant, name, secret, this.#broker.nowMs());
    if (tokens !== null) return tokens;
    throw new Refused("this broker has no control plane for credentials: use a token");
  }

  async #renew(caller: Caller, tokens: CredentialTokens): Promise<void> {
    this.#renewMs = Infinity;
    try {
      const grants = await verifyUnrevoked(
        this.#broker,
        caller.tenant,
        await tokens.broker.token(),
      );
      const { allowedGroup: _, ...rest } = caller;
      if (this.caller === caller && grants !== caller.grants) this.caller = { ...rest, grants };
    } catch {
      // If the renewal fails, the connection keeps its current token until that expires.
    }
    if (this.#tokens === tokens) this.#renewMs = this.#broker.nowMs() + RENEW_MS;
  }

  /** Logs a failure, and describes it for the client. */
  #refusalOf(error: unknown): Refused {
    if (error instanceof AuthRefused) {
      this.#broker.onAuthRefused(error.reason, this.#remoteHost);
      const message = error.reason === "revoked"
        ? error.message
        : "the token is not valid for this tenant, or has expired";
      const mayPass = error.reason === "keys_unavailable" ||
        (error.reason === "unknown_tenant" && this.#broker.cluster?.isStale === true);
      return new Refused(message, !mayPass);
    }
    const { code, message } = error as { code?: string; message: string };
    this.#onRefused(`authentication failed: ${message}`);
    if (error instanceof Refused) return error;
    return new Refused(message, code === "forbidden" || code === "unauthenticated");
  }
}
