// The file that `felix credential create` writes, and the tokens that it is exchanged for
// (spec/auth.md §15). Rule: the secret goes only to the file's own control planes, and never
// appears in an error.

import { AdminError } from "../admin/http/admin_error.ts";
import { receive } from "../admin/http/receive.ts";
import { firstToAnswer } from "../connection/first_to_answer.ts";
import { AuthError, ConnectionError, InvalidArgumentError } from "../errors/classes.ts";
import { fetchTrusting, readLocalFile } from "../runtime/fetch.ts";
import { refreshingToken } from "./refreshing_token.ts";
import { IS_REPLACED, type ReplacingProvider } from "./replacing_provider.ts";

/** The contents of a credentials file. */
export interface Credentials {
  /** Name of the credential. */
  readonly name: string;
  /** The tenant that the credential belongs to. */
  readonly tenant: string;
  /** Default namespace. */
  readonly namespace?: string;
  /** The secret that is exchanged for tokens. */
  readonly secret: string;
  /** URLs of the control plane's members. */
  readonly controlPlanes: readonly string[];
  /** `host:port` of brokers. */
  readonly brokers: readonly string[];
  /** Name on the brokers' certificates. */
  readonly serverName?: string;
  /** The cluster's CA certificate, in PEM. */
  readonly ca?: string;
}

/** The path of a credentials file, or its parsed contents. */
export type CredentialsSource = string | URL | Credentials;

const MEMBER_TIMEOUT_MS = 3000;
/** Minimum interval between checks of a file for a new secret. */
const CHECK_FILE_MS = 1000;
/**
 * Pauses between rounds of attempts on all control plane members. They apply only until the first
 * token is obtained, because the cluster may still be starting.
 */
const FIRST_PAUSES_MS = [250, 500, 1000, 2000];

function refuse(problem: string): never {
  const message = `${problem}: use a file that \`felix credential create\` wrote`;
  throw new InvalidArgumentError({ message, operation: "credentials" });
}

/** Reads and checks credentials. @throws {InvalidArgumentError} */
export function readCredentials(source: CredentialsSource): Credentials {
  if (typeof source !== "string" && !(source instanceof URL)) return checked(source, "credentials");
  // If the file's contents were passed instead of its path, do not echo them in an error.
  if (/^\s*(\{|felix_[0-9a-f]{64})/.test(String(source))) {
    refuse("credentials is a path or a parsed object, not the text of the file or its secret");
  }
  let text: string;
  try {
    text = readLocalFile(source);
  } catch (error) {
    const { code } = error as { code?: unknown };
    if (typeof code !== "string" || !/^E[A-Z]+$/.test(code)) throw error;
    return refuse(`${source} cannot be read (${code})`);
  }
  try {
    return checked(JSON.parse(text), String(source));
  } catch (error) {
    // Replace the parser's message, which would quote the secret contents.
    if (error instanceof SyntaxError) refuse(`${source} is not JSON`);
    throw error;
  }
}

function checked(value: unknown, what: string): Credentials {
  const isText = (member: unknown) => typeof member === "string" && member !== "";
  const isOptional = (member: unknown) => member === undefined || isText(member);
  const isUrl = (url: unknown) => isText(url) && /^https?:\/\//.test(`${url}`);
  const checks: Record<keyof Credentials, (member: unknown) => boolean> = {
    name: isText,
    tenant: isText,
    namespace: isOptional,
    secret: isText,
    controlPlanes: (urls) =>
      Array.isArray(urls) && urls.length > 0 &&
      urls.every((url) => isUrl(url) && URL.canParse(url)),
    brokers: (addresses) => Array.isArray(addresses) && addresses.every(isText),
    serverName: isOptional,
    ca: isOptional,
  };
  for (const [name, isValid] of Object.entries(checks)) {
    if (!isValid((value as Record<string, unknown> | null)?.[name])) {
      refuse(`${what} has no valid "${name}"`);
    }
  }
  return value as Credentials;
}

export function credentialsText(credentials: Credentials): string {
  return `${JSON.stringify(credentials, null, 2)}\n`;
}

/**
 * Tokens for a credential, renewed before they expire, and when its file gets a new secret: the
 * tokens of the old one are about to be revoked. `send` replaces the `fetch` that trusts the file's
 * CA.
 */
export function credentialTokens(
  source: CredentialsSource,
  audience: "felix-broker" | "felix-controlplane",
  send?: typeof fetch,
): ReplacingProvider {
  /** Index of the control plane member that responded last. */
  const member = { at: 0 };
  let pauses = FIRST_PAUSES_MS;
  let held: { readonly token: string; readonly secret: string; checkedMs: number } | undefined;
  const provider = refreshingToken({
    async fetch({ signal }) {
      for (let round = 0;; round++) {
        try {
          const credentials = readCredentials(source);
          const token = await exchange(credentials, { audience, member, signal, send });
          held = { token, secret: credentials.secret, checkedMs: performance.now() };
          pauses = [];
          return token;
        } catch (error) {
          if (!(error instanceof ConnectionError) || round >= pauses.length) throw error;
        }
        await pause(pauses[round]!, signal);
      }
    },
  });
  const current = (): Credentials | undefined => {
    try {
      return readCredentials(source);
    } catch {
      // The next token exchange reports what is wrong with the file.
      return undefined;
    }
  };
  const checkFile = (): void => {
    if (held === undefined || performance.now() - held.checkedMs < CHECK_FILE_MS) return;
    held.checkedMs = performance.now();
    if ((current() ?? held).secret === held.secret) return;
    provider.invalidate!(held.token);
    held = undefined;
  };
  const firstUrls = current()?.controlPlanes.join();
  return {
    token(options) {
      checkFile();
      return provider.token(options);
    },
    [IS_REPLACED](token) {
      checkFile();
      return token !== held?.token;
    },
    invalidate: (token) => provider.invalidate!(token),
    currentCa: () => current()?.ca,
    // URLs that did not come from the file override it.
    currentUrls: (urls) => urls.join() === firstUrls ? current()?.controlPlanes ?? urls : urls,
  };
}

interface Exchange {
  readonly audience: string;
  readonly member: { at: number };
  readonly signal: AbortSignal;
  readonly send: typeof fetch | undefined;
}

/**
 * Exchanges the secret for a token, trying each control plane member once. An exchange changes no
 * state, so it is safe to ask the next member while one is silent.
 */
async function exchange(
  { name, secret, tenant, controlPlanes, ca }: Credentials,
  { audience, member, signal, send }: Exchange,
): Promise<string> {
  const trusting = ca === undefined || send !== undefined ? null : fetchTrusting([ca]);
  const path = `/v1/tenants/${encodeURIComponent(tenant)}/token/credential`;
  const request: RequestInit = {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ name, secret, audience }),
    redirect: "manual",
  };
  const reasons: string[] = [];
  const losers = new AbortController();
  const sending = {
    request,
    fetch: send ?? trusting?.fetch ?? fetch,
    signal: AbortSignal.any([signal, losers.signal]),
    timeoutMs: MEMBER_TIMEOUT_MS,
    isRepeatable: true,
  };
  const order = controlPlanes.map((_, turn) => (member.at + turn) % controlPlanes.length);
  try {
    return await firstToAnswer(order, async (at, isLate) => {
      const url = new URL(controlPlanes[at]!.replace(/\/+$/, "") + path);
      try {
        const answer = await receive({ ...sending, url });
        if (!isLate()) member.at = at;
        return (answer as { readonly felix_token: string }).felix_token;
      } catch (error) {
        reasons.push((error as Error).message);
        throw error;
      }
    }, { endsSearch: (error) => signal.aborted || isRefusal(error) });
  } catch (error) {
    signal.throwIfAborted();
    if (isRefusal(error)) throw refusal(name, error);
  } finally {
    losers.abort();
    trusting?.close();
  }
  const message = `no control plane gave a token for credential ${name}: ${reasons.join("; ")}`;
  throw new ConnectionError("auth", { message, operation: "credentials" });
}

function isRefusal(error: unknown): error is AdminError {
  return error instanceof AdminError && error.status < 500;
}

function refusal(name: string, cause: AdminError): Error {
  if (cause.status !== 401 && cause.status !== 403) return cause;
  const init = { message: `${name}: ${cause.message}`, operation: "credentials", cause };
  return new AuthError(cause.status === 401 ? "unauthenticated" : "forbidden", init);
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal.addEventListener("abort", end);
  });
}
