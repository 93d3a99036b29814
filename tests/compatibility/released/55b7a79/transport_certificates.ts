// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport/certificates";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type CertificateRequest = Named<now.CertificateRequest, { names: readonly string[];
  validFrom?: Date; validUntil?: Date }>;
export type KeyedCertificate = Named<now.KeyedCertificate, { cert: string; key: string }>;
export type DevelopmentCertificates = Named<now.DevelopmentCertificates, { caFile: string;
  certFile: string; keyFile: string; ca: string; cert: string; key: string }>;
export type CertificateMaker = Named<now.CertificateMaker, {
  createCertificateAuthority: (commonName: string) => Promise<KeyedCertificate>;
  issueCertificate: (authority: KeyedCertificate,
  request: CertificateRequest) => Promise<KeyedCertificate>;
  ensureDevelopmentCertificates: (directory: string,
  names?: readonly string[]) => Promise<DevelopmentCertificates> }>;
export type Values = Kept<typeof now, {
  createCertificateAuthority: (CertificateMaker)["createCertificateAuthority"];
  ensureDevelopmentCertificates: (CertificateMaker)["ensureDevelopmentCertificates"];
  issueCertificate: (CertificateMaker)["issueCertificate"]; }>;
