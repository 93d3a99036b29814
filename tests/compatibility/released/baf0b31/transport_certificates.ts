// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/transport/certificates gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/transport/certificates";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type CertificateRequest = Named<now.CertificateRequest, { names: readonly string[];
  validFrom?: Date; validUntil?: Date }>;
type KeyedCertificate = Named<now.KeyedCertificate, { cert: string; key: string }>;
type DevelopmentCertificates = Named<now.DevelopmentCertificates, { caFile: string;
  certFile: string; keyFile: string; ca: string; cert: string; key: string }>;
type CertificateMaker = Named<now.CertificateMaker, {
  createCertificateAuthority: (commonName: string) => Promise<KeyedCertificate>;
  issueCertificate: (authority: KeyedCertificate,
  request: CertificateRequest) => Promise<KeyedCertificate>;
  ensureDevelopmentCertificates: (directory: string,
  names?: readonly string[]) => Promise<DevelopmentCertificates> }>;
type ModuleValues = Kept<typeof now, {
  createCertificateAuthority: (CertificateMaker)["createCertificateAuthority"];
    ensureDevelopmentCertificates: (CertificateMaker)["ensureDevelopmentCertificates"];
    issueCertificate: (CertificateMaker)["issueCertificate"];
}>;
