// Fetches and caches the discovery and JWKS documents of identity providers (spec/auth.md §5). One
// request per URL is in flight at a time, and documents are cached for an hour. Tokens with unknown
// keys trigger at most one refetch every 30 seconds.

import { boundedText, isRecord } from "@felix/service";
import { faultOfAddresses, faultOfUrl, hostOf } from "./address_policy.ts";
import type { AddressPolicy } from "./address_policy.ts";

/** Network and clock access. */
export interface ProviderNetwork {
  /** Fetches `url` from one of its host's `addresses` (any, if empty); follows no redirects. */
  fetch(url: URL, addresses: readonly string[], signal: AbortSignal): Promise<Response>;
  resolve(host: string): Promise<readonly string[]>;
  /** Milliseconds since the epoch. */
  nowMs(): number;
  /** A signal that aborts after `ms`. */
  timeout(ms: number): AbortSignal;
}

/** A JSON object that a provider serves; the same object until it is fetched again. */
export type ProviderDocument = Readonly<Record<string, unknown>>;

/** A provider's document could not be fetched. */
export class ProviderDocumentError extends Error {
  override readonly name = "ProviderDocumentError";
  readonly code = "provider_unavailable";
}

const KEEP_MS = 3_600_000;
const ASK_AGAIN_MS = 30_000;
const RETRY_MS = 5000;
const TIMEOUT_MS = 10_000;
const MAX_BYTES = 1_048_576;
const MAX_DOCUMENTS = 1024;

interface Entry {
  document: ProviderDocument | null;
  fetchedMs: number;
  askedMs: number;
  asking: Promise<ProviderDocument> | null;
}

/** Cache of provider documents by URL. Needs no cleanup. */
export class ProviderDocuments {
  readonly #network: ProviderNetwork;
  readonly #policy: AddressPolicy;
  readonly #entries = new Map<string, Entry>();

  constructor(network: ProviderNetwork, policy: AddressPolicy) {
    this.#network = network;
    this.#policy = policy;
  }

  /**
   * The document at `url`, at most an hour old.
   *
   * @throws {ProviderDocumentError}
   */
  async get(url: string): Promise<ProviderDocument> {
    const entry = this.#entry(url);
    if (entry.document !== null && this.#within(KEEP_MS, entry.fetchedMs)) return entry.document;
    // Back off, so that not every caller retries a provider that is down.
    if (entry.asking === null && this.#within(RETRY_MS, entry.askedMs)) {
      throw new ProviderDocumentError(
        "the last request to the identity provider failed; retry shortly",
      );
    }
    return await this.#ask(url, entry);
  }

  /**
   * Refetches the document, or returns the cached one if the last request was too recent.
   *
   * @throws {ProviderDocumentError}
   */
  async renew(url: string): Promise<ProviderDocument> {
    const entry = this.#entry(url);
    const recent = entry.asking === null && this.#within(ASK_AGAIN_MS, entry.askedMs);
    return recent ? await this.get(url) : await this.#ask(url, entry);
  }

  /** Why `url` is not allowed, after resolving its host; `null` if it is, or does not resolve. */
  async faultOf(url: string): Promise<string | null> {
    const fault = faultOfUrl(url, this.#policy);
    if (fault !== null) return fault;
    const addresses = await this.#addresses(new URL(url)).catch(() => []);
    return faultOfAddresses(addresses, this.#policy);
  }

  #entry(url: string): Entry {
    const known = this.#entries.get(url);
    if (known !== undefined) return known;
    const fresh = { document: null, fetchedMs: -Infinity, askedMs: -Infinity, asking: null };
    this.#entries.set(url, fresh);
    const [oldest] = this.#entries.keys();
    if (this.#entries.size > MAX_DOCUMENTS) this.#entries.delete(oldest!);
    return fresh;
  }

  /** Whether less than `ms` has passed since `sinceMs`; false if the clock has moved backwards. */
  #within(ms: number, sinceMs: number): boolean {
    const age = this.#network.nowMs() - sinceMs;
    return age >= 0 && age < ms;
  }

  #ask(url: string, entry: Entry): Promise<ProviderDocument> {
    entry.asking ??= this.#fetch(url).then((document) => {
      entry.document = document;
      entry.fetchedMs = this.#network.nowMs();
      return document;
    }).finally(() => {
      entry.askedMs = this.#network.nowMs();
      entry.asking = null;
    });
    return entry.asking;
  }

  async #fetch(text: string): Promise<ProviderDocument> {
    const fault = faultOfUrl(text, this.#policy);
    if (fault !== null) throw new ProviderDocumentError(`the provider's address: ${fault}`);
    const url = new URL(text);
    try {
      const addresses = await this.#addresses(url);
      const hidden = faultOfAddresses(addresses, this.#policy);
      if (hidden !== null) throw new ProviderDocumentError(`the provider's address: ${hidden}`);
      const signal = this.#network.timeout(TIMEOUT_MS);
      return await readDocument(await this.#network.fetch(url, addresses, signal));
    } catch (error) {
      if (error instanceof ProviderDocumentError) throw error;
      const message = `the identity provider cannot be reached${causeOf(error)}`;
      throw new ProviderDocumentError(message, { cause: error });
    }
  }

  /** The host's addresses, for the private-address check; empty if the policy skips that check. */
  async #addresses(url: URL): Promise<readonly string[]> {
    if (this.#policy.allowPrivate || this.#policy.allowInsecureHttp) return [];
    const addresses = await this.#network.resolve(hostOf(url));
    if (addresses.length === 0) throw new ProviderDocumentError("the provider's host is unknown");
    return addresses;
  }
}

async function readDocument(response: Response): Promise<ProviderDocument> {
  if (response.status !== 200) {
    await response.body?.cancel();
    throw new ProviderDocumentError(`the identity provider answered ${response.status}`);
  }
  const text = await boundedText(response, MAX_BYTES);
  if (text === null) throw new ProviderDocumentError("the document is larger than 1 MiB");
  const document = parse(text);
  if (!isRecord(document)) throw new ProviderDocumentError("the document is not a JSON object");
  return document;
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** Describes a failed fetch by its error code only: runtime messages would reveal addresses. */
function causeOf(error: unknown): string {
  const code = error instanceof Error && "code" in error ? error.code : null;
  if (typeof code !== "string") return "";
  if (code === "ABORT_ERR") return ": no answer in time";
  const isUntrusted = /ISSUER|SELF_SIGNED|LEAF_SIGNATURE/.test(code);
  return isUntrusted ? ": its CA is not trusted; name it in NODE_EXTRA_CA_CERTS" : `: ${code}`;
}
