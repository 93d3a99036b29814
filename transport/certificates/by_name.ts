// Certificate functions for the main entry point. Their dependencies are imported through
// variables, which static analysis does not follow, so programs that create no certificates do not
// download them. Requires Deno.

import { type CertificateMaker, certificateMaker } from "./maker.ts";
import type { X509 } from "./x509.ts";

/** These versions must match the repository's `deno.json`. */
const METADATA_SHIM: string = "npm:reflect-metadata@0.2.2";
const LIBRARY: string = "npm:@peculiar/x509@3.2.0";

const maker: CertificateMaker = certificateMaker(async () => {
  // The library's dependency injection needs the shim to be loaded first.
  await import(METADATA_SHIM);
  return await import(LIBRARY) as X509;
});

/** Creates a self-signed CA; see `@felix/transport/certificates`. */
export const createCertificateAuthority: CertificateMaker["createCertificateAuthority"] =
  maker.createCertificateAuthority;
/** Issues a CA-signed certificate; see `@felix/transport/certificates`. */
export const issueCertificate: CertificateMaker["issueCertificate"] = maker.issueCertificate;
/** Creates or renews development certificates; see `@felix/transport/certificates`. */
export const ensureDevelopmentCertificates: CertificateMaker["ensureDevelopmentCertificates"] =
  maker.ensureDevelopmentCertificates;
