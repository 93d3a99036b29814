// Which CA of a bundle determines the reported CA expiry.

import { assertEquals } from "@std/assert";
import { otherCertificates, testCertificates } from "../../tests/support/certificates.ts";
import { issuerEndMs } from "./issuer_end.ts";
import { certificateEndMs } from "./key_pair.ts";

Deno.test("only the CA that issued a certificate determines the CA expiry", async () => {
  const [own, other] = [await testCertificates(), await otherCertificates()];
  assertEquals(issuerEndMs(own.cert, other.ca + own.ca), certificateEndMs(own.ca));
  assertEquals(issuerEndMs(own.cert, other.ca), Infinity);
});
