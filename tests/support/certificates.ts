// Local certificates shared by all test files, since generating them takes longer than many tests.
// They are regenerated daily.

import { ensureDevelopmentCertificates } from "@felix/transport";
import type { DevelopmentCertificates } from "@felix/transport";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import { REPOSITORY_ROOT } from "./repository.ts";
import { temporaryFolder } from "./temporary_folder.ts";

/** A CA and its certificate for `localhost` and this machine's addresses, as PEM. */
export type TestCertificates = Pick<DevelopmentCertificates, "ca" | "cert" | "key">;

const STATE = new URL(".felix/", REPOSITORY_ROOT);
const FILE = new URL("test_certificates.json", STATE);
const DAY_MS = 24 * 60 * 60 * 1000;

let certificates: Promise<TestCertificates> | null = null;

export function testCertificates(): Promise<TestCertificates> {
  return certificates ??= readCached().catch(make);
}

async function readCached(): Promise<TestCertificates> {
  const { mtime } = await Deno.stat(FILE);
  if (Date.now() - Number(mtime) > DAY_MS) throw new Deno.errors.NotFound("the cache is stale");
  return JSON.parse(await Deno.readTextFile(FILE)) as TestCertificates;
}

/** Certificates from a different CA. */
export async function otherCertificates(): Promise<TestCertificates> {
  await using folder = await temporaryFolder();
  const { ca, cert, key } = await ensureDevelopmentCertificates(folder.path);
  return { ca, cert, key };
}

async function make(): Promise<TestCertificates> {
  const { ca, cert, key } = await otherCertificates();
  await Deno.mkdir(STATE, { recursive: true });
  // Write atomically: other test files may be reading or generating them too.
  const unfinished = new URL(`test_certificates.${crypto.randomUUID()}`, STATE);
  await Deno.writeTextFile(unfinished, JSON.stringify({ ca, cert, key }), { mode: 0o600 });
  await Deno.rename(unfinished, FILE);
  return { ca, cert, key };
}

/** Writes the shared certificates to `folder`, under a development broker's file names. */
export async function provideCertificates(folder: string) {
  const { ca, cert, key } = await testCertificates();
  const files = {
    caFile: `${folder}/ca.pem`,
    certFile: `${folder}/server.pem`,
    keyFile: `${folder}/server_key.pem`,
  };
  await Deno.writeTextFile(files.caFile, ca);
  await Deno.writeTextFile(files.certFile, cert);
  await Deno.writeTextFile(files.keyFile, key, { mode: 0o600 });
  return files;
}

/** Writes a new CA and a certificate per broker. Returns a function from broker id to variables. */
export async function provideBrokerCertificates(folder: string, ids: readonly string[]) {
  const authority = await createCertificateAuthority("Brokers of a test");
  await Deno.writeTextFile(`${folder}/brokers.pem`, authority.cert);
  for (const id of ids) {
    const { cert, key } = await issueCertificate(authority, { names: [id] });
    await Deno.writeTextFile(`${folder}/${id}.pem`, cert);
    await Deno.writeTextFile(`${folder}/${id}.key`, key, { mode: 0o600 });
  }
  return (id: string) => ({
    FELIX_INTERNAL_TLS_CERT: `${folder}/${id}.pem`,
    FELIX_INTERNAL_TLS_KEY: `${folder}/${id}.key`,
    FELIX_INTERNAL_TLS_CA: `${folder}/brokers.pem`,
  });
}
