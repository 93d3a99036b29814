// Certificates by a library that is loaded on first use. Rule: whoever makes the maker says how it
// is loaded, and with that whether the packages belong to the program or are fetched when needed.

import { type DevelopmentCertificates, ensureCertificates } from "./development.ts";
import { type CertificateRequest, createAuthority, issue, type KeyedCertificate } from "./issue.ts";
import type { X509 } from "./x509.ts";

/** What makes certificates. */
export interface CertificateMaker {
  /**
   * Makes a self-signed certificate authority, valid for ten years. It can sign leaves only
   * (path length 0).
   */
  createCertificateAuthority(commonName: string): Promise<KeyedCertificate>;
  /**
   * Makes a certificate signed by `authority`, good for a server and for a client.
   * It never outlives the authority, whose key is RSA, P-256 or P-384.
   *
   * @throws {TypeError} `names` is empty
   * @throws {TransportError} `bad_certificate`: the authority cannot sign
   */
  issueCertificate(
    authority: KeyedCertificate,
    request: CertificateRequest,
  ): Promise<KeyedCertificate>;
  /**
   * Makes sure that `directory` holds a development authority and a server certificate for
   * `localhost`, `127.0.0.1`, `::1` and `names`, and returns them. What is there and still good is
   * kept; the certificate is issued anew within 14 days of its end or when the names differ, the
   * authority only when it is missing, broken or near its own end (ten years).
   *
   * Not for production: whoever can read the directory can impersonate the server.
   *
   * @param directory is made (mode 0700) if it is not there
   * @param names further DNS names and IP literals
   * @throws {Deno.errors.PermissionDenied} and other file errors as they are
   */
  ensureDevelopmentCertificates(
    directory: string,
    names?: readonly string[],
  ): Promise<DevelopmentCertificates>;
}

/** Makes certificates with the library that `load` brings. */
export function certificateMaker(load: () => Promise<X509>): CertificateMaker {
  return {
    createCertificateAuthority: async (commonName) =>
      await createAuthority(await load(), commonName),
    issueCertificate: async (authority, request) => await issue(await load(), authority, request),
    ensureDevelopmentCertificates: async (directory, names = []) =>
      await ensureCertificates(await load(), directory, names),
  };
}
