// `felix cluster renew`: issues new certificates using only the administrator's directory, and
// rotates the CA in steps (spec/operations.md §16.4). Rules: every step can be repeated, and a step
// runs only after the machines serve the files of the previous step.

import { dirname, join } from "node:path";
import type { Credentials } from "@felix/client";
import { credentialsText, readCredentials } from "@felix/client/internal";
import { offeredCommand } from "@felix/wire/internal";
import type { Call } from "../call.ts";
import { usageError } from "../flags.ts";
import { openAdminDirectory } from "./admin_directory.ts";
import { authorityFiles, parseAuthorities, pemBlocks, validityOf } from "./authorities.ts";
import type { Authorities } from "./authorities.ts";
import { certificateEnd, nodeName, warnOfOwner, writeCertificate } from "./directories.ts";
import type { Cluster } from "./directories.ts";
import { laggingMachines } from "./served_certificates.ts";
import type { Expected } from "./served_certificates.ts";

const DAY_MS = 86_400_000;
const SAFARI_MAX_DAYS = 825;
/**
 * Default wait for machines to serve new certificates: twice the interval at which servers read
 * their certificate files.
 */
const WAIT_SECONDS = 60;
const POLL_MS = 500;

type Step = (call: Call, cluster: Cluster, now: Authorities) => Promise<Authorities>;

function hasExpired({ signing }: Authorities): boolean {
  return validityOf(signing.cert).endMs <= Date.now();
}

const addCa: Step = async (_call, { clusterId }, now) => {
  const { createCertificateAuthority } = await import("@felix/transport/certificates");
  if (now.previous.length > 0 && !hasExpired(now)) {
    usageError("the CA has been switched already: finish with felix cluster renew --ca drop");
  }
  // Verifiers look a CA up by its name, so two that are trusted together need different ones.
  const name = `${clusterId} ${new Date().toISOString()}`;
  const next = now.next ?? await createCertificateAuthority(name);
  // If the current CA has expired, switch to the new one at once: no client can connect anyway.
  return hasExpired(now) ? { signing: next, next: null, previous: [] } : { ...now, next };
};

const switchCa: Step = async (call, cluster, now) => {
  const { signing, next, previous } = now;
  if (next === null) {
    return previous.length > 0 ? now : usageError("begin with felix cluster renew --ca add");
  }
  if (!call.flags.has("yes")) {
    usageError(
      "clients without the new CA in their credentials file will be unable to connect: update " +
        "the files with felix cluster renew FILE..., distribute them, and repeat this with --yes",
    );
  }
  // Wait until every machine serves a certificate issued after the next CA was created, which shows
  // that it has the new ca.pem.
  await awaitMachines(call, cluster, { ca: signing.cert, startMs: validityOf(next.cert).startMs });
  return { signing: next, next: null, previous: [signing.cert, ...previous] };
};

const dropCa: Step = async (call, cluster, now) => {
  if (now.next !== null) usageError("the old CA still signs: run felix cluster renew --ca switch");
  await awaitMachines(call, cluster, { ca: now.signing.cert, startMs: 0 });
  return { ...now, previous: [] };
};

const STEPS: ReadonlyMap<string, Step> = new Map([
  ["add", addCa],
  ["switch", switchCa],
  ["drop", dropCa],
]);

async function awaitMachines(call: Call, cluster: Cluster, expected: Expected): Promise<void> {
  if (call.flags.has("force")) return;
  const deadlineMs = Date.now() + (call.flags.count("wait-seconds") ?? WAIT_SECONDS) * 1000;
  while (true) {
    const lagging = await laggingMachines(cluster, expected);
    if (lagging.length === 0) return;
    if (Date.now() >= deadlineMs) {
      usageError(
        `these machines do not serve the files of the previous step: ${lagging.join("; ")}. ` +
          "Copy their *.pem files to them and repeat this; --force skips the check",
      );
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** Reads a client's credentials file; fails if it belongs to a different cluster than `own`. */
function readClientFile(path: string, own: Credentials): Credentials {
  const client = readCredentials(path);
  const trusted = pemBlocks(own.ca ?? "");
  const isOurs = pemBlocks(client.ca ?? "").some((cert) => trusted.includes(cert)) ||
    client.controlPlanes.some((url) => own.controlPlanes.includes(url));
  return isOurs ? client : usageError(`${path} is a credentials file of another cluster`);
}

/** The flags for the next step of a CA rotation; `null` if no rotation is in progress. */
function nextStep({ next, previous }: Authorities): string | null {
  if (next !== null) return "--ca switch --yes";
  return previous.length > 0 ? "--ca drop" : null;
}

function dayOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}

export async function renewCertificates(call: Call): Promise<void> {
  const { flags, host, args: clientFiles } = call;
  const stepName = flags.text("ca");
  const step = stepName === undefined
    ? null
    : STEPS.get(stepName) ?? usageError("--ca takes add, switch or drop");
  const wantedEnd = certificateEnd(call);
  const { file, parent, cluster: before } = await openAdminDirectory(call);
  const own = readCredentials(file);
  const clients = clientFiles.map((path) => [path, readClientFile(path, own)] as const);
  const found = parseAuthorities(before.ca);
  const authorities = await step?.(call, before, found) ?? found;
  if (hasExpired(authorities)) usageError("the CA has expired: run felix cluster renew --ca add");
  const ca = authorityFiles(authorities);
  const admin = dirname(file);
  if (step !== null) {
    // Write the files in an order in which an interruption never leaves the signing key without its
    // certificate.
    if (hasExpired(found)) {
      await host.writePrivateFile(join(admin, "ca.pem"), ca.cert + found.signing.cert);
    }
    await host.writePrivateFile(join(admin, "ca_key.pem"), ca.key);
    await host.writePrivateFile(join(admin, "ca.pem"), ca.cert);
  }
  for (const [path, credentials] of [[file, own] as const, ...clients]) {
    await host.writePrivateFile(path, credentialsText({ ...credentials, ca: ca.cert }));
  }
  const updated = clientFiles.map((path) => `Updated the CA in ${path}; distribute the file.\n`);
  if (step === null && clients.length > 0) {
    return call.print({ credentials: clientFiles }, updated.join(""));
  }

  const machines = before.machines.map((machine) => {
    return { ...machine, directory: join(parent, nodeName(machine)) };
  });
  for (const machine of machines) {
    await writeCertificate(call, machine.directory, ca, machine);
    const path = join(machine.directory, "broker.credentials.json");
    if (await call.textOf(path) === null) continue;
    await host.writePrivateFile(path, credentialsText({ ...readCredentials(path), ca: ca.cert }));
  }
  for (const { directory } of machines) await warnOfOwner(call, directory);
  const caEndMs = validityOf(authorities.signing.cert).endMs;
  const endMs = Math.min(wantedEnd.getTime(), caEndMs);
  const next = nextStep(authorities);
  const renew = offeredCommand(["cluster", "renew", { context: admin }]);
  const lines = [
    `The new certificates are valid until ${dayOf(endMs)}. Copy these files into each machine's ` +
    "directory; servers load them within 30 seconds:\n\n",
    ...machines.map(({ directory, host }) => `  ${join(directory, "*.pem")}    # to ${host}\n`),
    "\n",
    ...updated,
  ];
  if (endMs - Date.now() > (SAFARI_MAX_DAYS - 1) * DAY_MS) {
    lines.push(`Safari refuses certificates that last ${SAFARI_MAX_DAYS} days or more.\n`);
  }
  if (endMs === caEndMs && next === null) {
    lines.push(`The CA expires on that day too. Replace it before then: ${renew} --ca add\n`);
  }
  if (stepName === "add") {
    lines.push(`Every client needs the new CA in its credentials file: ${renew} FILE...\n`);
  }
  if (step !== null) lines.push(`Back up ${admin} again.\n`);
  if (next !== null) lines.push(`Then: ${renew} ${next}\n`);
  const result = { machines, credentials: clientFiles, next_step: next };
  call.print({ ...result, valid_until: new Date(endMs).toISOString() }, lines.join(""));
}
