/**
 * Certificates for development and tests: creates a CA and issues certificates from it.
 * @module
 */
export {
  createCertificateAuthority,
  ensureDevelopmentCertificates,
  issueCertificate,
} from "./certificates/library.ts";
export type { CertificateRequest, KeyedCertificate } from "./certificates/issue.ts";
export type { DevelopmentCertificates } from "./certificates/development.ts";
export type { CertificateMaker } from "./certificates/maker.ts";
