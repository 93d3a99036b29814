// Certificate functions that import their dependencies by literal name, so that bundlers include
// them.

import { type CertificateMaker, certificateMaker } from "./maker.ts";
import type { X509 } from "./x509.ts";

/** The library members in use; the compiler checks that they exist. */
type Used = { readonly [Name in keyof X509]: unknown };

const maker: CertificateMaker = certificateMaker(async () => {
  // The library's dependency injection needs the shim to be loaded first.
  await import("reflect-metadata");
  const library: Used = await import("@peculiar/x509");
  return library as X509;
});

/** Creates a self-signed CA that is valid for ten years and can sign only leaf certificates. */
export const createCertificateAuthority: CertificateMaker["createCertificateAuthority"] =
  maker.createCertificateAuthority;
/** Issues a certificate signed by a CA. @throws {TypeError} `names` is empty */
export const issueCertificate: CertificateMaker["issueCertificate"] = maker.issueCertificate;
/** Creates or renews a development CA and server certificate in a directory. */
export const ensureDevelopmentCertificates: CertificateMaker["ensureDevelopmentCertificates"] =
  maker.ensureDevelopmentCertificates;
