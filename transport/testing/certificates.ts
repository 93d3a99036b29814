// Test certificates: a CA, valid leaves, and leaves that must be refused. They are generated in
// memory once per test file.

import {
  createCertificateAuthority,
  issueCertificate,
  type KeyedCertificate,
} from "../certificates.ts";

export interface TestCertificates {
  readonly authority: KeyedCertificate;
  /** Server certificate for `localhost`, `127.0.0.1` and `::1`. */
  readonly server: KeyedCertificate;
  /** A client certificate, issued by the server's CA. */
  readonly client: KeyedCertificate;
  /** Issued by the server's CA, but expired. */
  readonly expired: KeyedCertificate;
  readonly otherAuthority: KeyedCertificate;
  /** Issued by the other CA, for the client's name. */
  readonly stranger: KeyedCertificate;
}

const DAY_MS = 24 * 60 * 60 * 1000;

async function makeCertificates(): Promise<TestCertificates> {
  const authority = await createCertificateAuthority("Test CA");
  const otherAuthority = await createCertificateAuthority("Other CA");
  const names = ["broker-a"];
  const now = Date.now();
  return {
    authority,
    otherAuthority,
    server: await issueCertificate(authority, { names: ["localhost", "127.0.0.1", "::1"] }),
    client: await issueCertificate(authority, { names }),
    stranger: await issueCertificate(otherAuthority, { names }),
    expired: await issueCertificate(authority, {
      names,
      validFrom: new Date(now - 30 * DAY_MS),
      validUntil: new Date(now - DAY_MS),
    }),
  };
}

/** The test certificates, generated once per test file. */
export const certificates: TestCertificates = await makeCertificates();
