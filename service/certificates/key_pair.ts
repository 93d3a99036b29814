// Loads a certificate and key from PEM files, tolerating editor and download artifacts. The result
// is ready to serve; an unusable file is rejected with its name.

import { createPrivateKey, X509Certificate } from "node:crypto";
import type { KeyObject } from "node:crypto";
import { ConfigError } from "../settings/config_error.ts";
import { readFileOrNull } from "../settings/text_file.ts";

/** A certificate chain and private key, as PEM or as file paths. */
export interface KeyPair {
  /** The server's certificate, followed by its issuers. */
  readonly cert: string;
  readonly key: string;
}

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----[^]*?-----END \1-----/g;

/**
 * Loads the key pair from the files that the settings `PREFIX_CERT` and `PREFIX_KEY` name.
 * @throws {ConfigError} `bad_file`
 */
export function readKeyPair(prefix: string, paths: KeyPair): KeyPair {
  const certName = `${prefix}_CERT: ${paths.cert}`;
  const keyName = `${prefix}_KEY: ${paths.key}`;
  const certs = blocksIn(readPem(`${prefix}_CERT`, paths.cert), /^CERTIFICATE$/);
  const [key] = blocksIn(readPem(`${prefix}_KEY`, paths.key), /PRIVATE KEY$/);
  if (certs.length === 0) throw refused(`${certName} holds no certificate`);
  if (key === undefined) throw refused(`${keyName} holds no private key`);
  if (/ENCRYPTED/.test(key)) {
    throw refused(`${keyName} is encrypted; store the key without a passphrase`);
  }
  const chain = attempt(certName, () => certs.map((cert) => new X509Certificate(cert)));
  const ordered = inOrder(chain, attempt(keyName, () => createPrivateKey(key)));
  if (ordered === null) {
    throw refused(`${prefix}_KEY: the key in ${paths.key} does not belong to ${paths.cert}`);
  }
  const pair = { cert: ordered.map((one) => certs[chain.indexOf(one)]).join(""), key };
  // Test-load the pair: the runtime supports fewer key types than the parser, and a listener may
  // fail silently on one.
  attempt(certName, () => Deno.createHttpClient(pair).close());
  return pair;
}

/** The PEM blocks of a file, without surrounding text. @throws {ConfigError} `bad_file` */
export function readPem(variable: string, path: string): string {
  const text = attempt(`${variable}: ${path}`, () => readFileOrNull(path));
  if (text === null) throw refused(`${variable}: there is no file ${path}`);
  const blocks = blocksIn(text, /./);
  if (blocks.length === 0) throw refused(`${variable}: ${path} holds no PEM`);
  return blocks.join("");
}

/** Expiry of the first certificate in a PEM text, in milliseconds since the epoch. */
export function certificateEndMs(cert: string): number {
  return Date.parse(new X509Certificate(cert).validTo);
}

function blocksIn(text: string, label: RegExp): string[] {
  const trimmed = text.split(/\r\n?|\n/).map((line) => line.trim()).join("\n");
  return [...trimmed.matchAll(BLOCK)]
    .filter(([, name]) => label.test(name!))
    .map(([block]) => `${block}\n`);
}

/** Orders `chain` from the leaf up through its issuers; `null` if no certificate matches `key`. */
function inOrder(chain: readonly X509Certificate[], key: KeyObject): X509Certificate[] | null {
  const rest = new Set(chain);
  const ordered: X509Certificate[] = [];
  let next = chain.find((one) => one.checkPrivateKey(key));
  if (next === undefined) return null;
  while (next !== undefined) {
    const last: X509Certificate = next;
    ordered.push(last);
    rest.delete(last);
    next = [...rest].find((one) => last.checkIssued(one));
  }
  return [...ordered, ...rest];
}

function refused(message: string, cause?: unknown): ConfigError {
  return new ConfigError("bad_file", message, { cause });
}

function attempt<Result>(file: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw refused(`${file} cannot be used: ${why}`, error);
  }
}
