// One login to a server, with a connection for each protocol. A connection is opened on first use,
// and again after it has ended. Every protocol's failure is translated to one `Outcome`.

import { connect, type FelixClient } from "@felix/client";
import { AuthError, FelixError } from "@felix/client/errors";
import { ErrorCode } from "@felix/kafka";
import { tcpTransport } from "@felix/transport";
import { json } from "../../conformance/frames.ts";
import { RawConnection, type RawStream } from "../../conformance/raw_client.ts";
import { type Answer, callerOf } from "../../http/api.ts";
import { KafkaClient } from "../../kafka/client.ts";

/** How a caller reaches the server. `credentials` is the content of a credentials file. */
export interface Server {
  readonly credentials: { readonly brokers: string[]; readonly ca: string };
  readonly kafkaPort: number;
  readonly client: Deno.HttpClient;
}

/** A user's token, and the credential that it came from if that is used where it can be. */
export interface Login {
  readonly token: string;
  readonly credential?: { readonly name: string; readonly secret: string };
}

/** What a caller learns. `refused` is any other failure that says that nothing was written. */
export type Outcome = "done" | "unauthenticated" | "forbidden" | "quota" | "refused" | "unknown";

const TENANT = "default";
const HTTP: Record<number, Outcome> = { 401: "unauthenticated", 403: "forbidden", 429: "quota" };
const KAFKA: Record<number, Outcome> = {
  [ErrorCode.SASL_AUTHENTICATION_FAILED]: "unauthenticated",
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED]: "forbidden",
  [ErrorCode.REQUEST_TIMED_OUT]: "unknown",
};

/** A failure that a server has reported without the TypeScript client. */
class Failure extends Error {
  constructor(readonly outcome: Outcome, answer: unknown) {
    super(JSON.stringify(answer));
  }
}

function nativeOutcome(code: unknown, reason: unknown): Outcome {
  if (code === "unauthenticated" || code === "forbidden") return code;
  return reason === "tenant_quota" ? "quota" : "refused";
}

/** The outcome of a call, and its error's message. Rethrows an error that has no type. */
export function outcomeOf(call: Promise<unknown>): Promise<[Outcome, string]> {
  return call.then(() => ["done", "done"], (error) => {
    if (error instanceof Failure) return [error.outcome, error.message];
    if (!(error instanceof FelixError)) throw error;
    const code = error instanceof AuthError && error.code !== "forbidden"
      ? "unauthenticated"
      : error.code;
    const known = nativeOutcome(code, error.detail?.["reason"]);
    return [error.outcomeUnknown ? "unknown" : known, error.message];
  });
}

/** Returns a part of a Kafka response, or throws if it has an error code. */
export function accepted<Part extends { readonly errorCode: number }>(part: Part): Part {
  if (part.errorCode === 0) return part;
  // Kafka has no code for a rate quota that all producers retry, so only the message tells.
  const isQuota = /quota.*nothing was written/.test(JSON.stringify(part));
  throw new Failure(isQuota ? "quota" : KAFKA[part.errorCode] ?? "refused", part);
}

export class User implements AsyncDisposable {
  readonly #opened = new AsyncDisposableStack();
  #felix: FelixClient | undefined;
  #stream: RawStream | undefined;
  #kafka: KafkaClient | undefined;
  #requestId = 0;

  /** `timeoutMs` is the deadline of a write, in the protocols that let a caller set one. */
  constructor(readonly server: Server, readonly login: Login, readonly timeoutMs = 30_000) {}

  async felix(): Promise<FelixClient> {
    const { server: { credentials }, login: { token, credential } } = this;
    const { brokers: addresses, ca } = credentials;
    const access = credential
      ? { credentials: { ...credentials, ...credential } as never }
      : { addresses, tenant: TENANT, token, tls: { caCerts: [ca] } };
    // QUIC's idle timeout is too close to the stall that a write must outlast.
    const options = { ...access, transport: "tcp", requestTimeoutMs: this.timeoutMs } as const;
    return this.#felix ??= this.#opened.use(await connect(options));
  }

  /** Sends a native request as JSON, with the members in `more` added as they are written. */
  async native(request: object, more = ""): Promise<void> {
    const scope = { tenant_id: TENANT, namespace: "default", request_id: ++this.#requestId };
    const text = JSON.stringify({ ...scope, ...request }).replace(/}$/, `${more}}`);
    const stream = this.#stream ?? await this.#authenticate();
    // The broker ends the stream after some refusals.
    this.#stream = undefined;
    await stream.offer(json(text));
    this.#check(await stream.message());
    this.#stream = stream;
  }

  async http(line: string, body?: unknown, headers?: object): Promise<Answer> {
    const { server: { credentials, client }, login: { token, credential } } = this;
    const authorization = credential
      ? `Basic ${btoa(`${credential.name}:${credential.secret}`)}`
      : `Bearer ${token}`;
    const call = callerOf(`https://${credentials.brokers[0]}`, authorization, { client });
    const answer = await call(line, body, headers);
    if (answer.status < 400) return answer;
    const isRefused = answer.json.outcome === "refused";
    throw new Failure(isRefused ? HTTP[answer.status] ?? "refused" : "unknown", answer.json);
  }

  async kafka(): Promise<KafkaClient> {
    if (this.#kafka?.isClosed === false) return this.#kafka;
    const { server: { credentials, kafkaPort }, login: { token, credential } } = this;
    const kafka = await KafkaClient.connect(`127.0.0.1:${kafkaPort}`, credentials.ca);
    const password = credential ? `${credential.name}:${credential.secret}` : token;
    accepted(await this.#opened.use(kafka).login(TENANT, password));
    return this.#kafka = kafka;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#opened.disposeAsync();
  }

  async #authenticate(): Promise<RawStream> {
    const { brokers, ca } = this.server.credentials;
    const port = Number(brokers[0]!.split(":")[1]);
    const target = { port, ca, tenant: TENANT, namespace: "default", token: this.login.token };
    const raw = await RawConnection.connect({ ...target, transport: tcpTransport });
    const stream = await this.#opened.use(raw).open();
    this.#check(await stream.ask(raw.auth()));
    return stream;
  }

  #check(answer: Record<string, unknown>): void {
    if (!String(answer["type"]).endsWith("error")) return;
    const known = nativeOutcome(answer["code"], Object(answer["detail"]).reason);
    throw new Failure(answer["retry"] === "outcome_unknown" ? "unknown" : known, answer);
  }
}
