// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport/certificates";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type CertificateRequest = Named<now.CertificateRequest, { names: ReadonlyArray<string>;
  validFrom?: Date; validUntil?: Date }>;
export type AcceptsCertificateRequest = Kept<CertificateRequest, now.CertificateRequest>;
export type KeyedCertificate = Named<now.KeyedCertificate, { cert: string; key: string }>;
export type AcceptsKeyedCertificate = Kept<KeyedCertificate, now.KeyedCertificate>;
export type DevelopmentCertificates = Named<now.DevelopmentCertificates, { ca: string;
  caFile: string; cert: string; certFile: string; key: string; keyFile: string }>;
export type CertificateMaker = Named<now.CertificateMaker, {
  createCertificateAuthority: (commonName: string) => Promise<KeyedCertificate>;
  ensureDevelopmentCertificates: (directory: string,
  names?: ReadonlyArray<string>) => Promise<DevelopmentCertificates>;
  issueCertificate: (authority: KeyedCertificate,
  request: CertificateRequest) => Promise<KeyedCertificate> }>;
type ModuleValues = Kept<typeof now, {
  createCertificateAuthority: (commonName: string) => Promise<KeyedCertificate>;
  ensureDevelopmentCertificates: (directory: string,
    names?: ReadonlyArray<string>) => Promise<DevelopmentCertificates>;
  issueCertificate: (authority: KeyedCertificate,
    request: CertificateRequest) => Promise<KeyedCertificate>;
}>;
