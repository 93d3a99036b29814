// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport/certificates";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { CertificateMaker } from "../55b7a79/transport_certificates.ts";

type ModuleValues = Kept<typeof now, {
  createCertificateAuthority: (CertificateMaker)["createCertificateAuthority"];
  ensureDevelopmentCertificates: (CertificateMaker)["ensureDevelopmentCertificates"];
  issueCertificate: (CertificateMaker)["issueCertificate"];
}>;
