// Builds the certificate functions on a lazily loaded X.509 library. The caller supplies the
// loader, which decides whether the dependencies are bundled or fetched on demand.

import { type DevelopmentCertificates, ensureCertificates } from "./development.ts";
import { type CertificateRequest, createAuthority, issue, type KeyedCertificate } from "./issue.ts";
import type { X509 } from "./x509.ts";

/** Creates CAs and certificates. */
export interface CertificateMaker {
  /** Creates a self-signed CA that is valid for ten years and can sign only leaf certificates. */
  createCertificateAuthority(commonName: string): Promise<KeyedCertificate>;
  /**
   * Issues a server and client certificate signed by `authority`, whose key must be RSA, P-256 or
   * P-384. It never outlives the CA.
   *
   * @throws {TypeError} `names` is empty
   * @throws {TransportError} `bad_certificate`: the CA cannot sign
   */
  issueCertificate(
    authority: KeyedCertificate,
    request: CertificateRequest,
  ): Promise<KeyedCertificate>;
  /**
   * Ensures that `directory` holds a development CA and a server certificate for `localhost`,
   * `127.0.0.1`, `::1` and `names`, and returns them. The certificate is reissued within 60 days of
   * its expiry or when the names differ; the CA only when it is missing, broken or about to expire
   * (after ten years).
   *
   * Not for production: anyone who can read the directory can impersonate the server.
   *
   * @param directory created (mode 0700) if it is missing
   * @param names further DNS names and IP literals
   * @throws {Deno.errors.PermissionDenied} and other file errors, unchanged
   */
  ensureDevelopmentCertificates(
    directory: string,
    names?: readonly string[],
  ): Promise<DevelopmentCertificates>;
}

/** Creates a `CertificateMaker` on the library that `load` returns. */
export function certificateMaker(load: () => Promise<X509>): CertificateMaker {
  return {
    createCertificateAuthority: async (commonName) =>
      await createAuthority(await load(), commonName),
    issueCertificate: async (authority, request) => await issue(await load(), authority, request),
    ensureDevelopmentCertificates: async (directory, names = []) =>
      await ensureCertificates(await load(), directory, names),
  };
}
