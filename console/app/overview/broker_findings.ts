// Finds problems with one broker's disk, logs or certificates, each with a remedy. Pure.

import { duration, plural, size } from "../ui/format.ts";
import type { Finding } from "./finding.ts";
import type { BrokerState } from "./traffic.ts";

/** A disk is nearly full when less than this share of it is free. */
const LOW_FREE_SHARE = 0.1;
/** How long before expiry a certificate is reported; matches the alert `FelixCertificateEnds`. */
const EXPIRY_WARNING_MS = 14 * 86_400_000;

/** Lists the problems with `broker`'s disk, logs and certificate. Each links to `href`. */
export function brokerFindings(broker: BrokerState, href: string, nowMs: number): Finding[] {
  const { isFull, disk, failedLogs, damagedLogs, certificate } = broker;
  const name = broker.nodeId || "the broker";
  const leftMs = (certificate?.expiresAt.getTime() ?? Infinity) - nowMs;
  const findings: (Omit<Finding, "href"> | false)[] = [
    isFull && {
      kind: "Disk full",
      tone: "bad",
      text: `Writes are refused on ${name}`,
      remedy: "Enlarge the volume or lower retention. Writes resume without a restart.",
    },
    !isFull && disk !== null && disk.freeBytes < disk.bytes * LOW_FREE_SHARE && {
      kind: "Disk nearly full",
      tone: disk.freeBytes === 0 ? "bad" : "warn",
      text: `${size(disk.freeBytes)} of ${size(disk.bytes)} free on ${name}`,
      remedy: "Enlarge the volume or lower retention. A full disk refuses writes.",
    },
    failedLogs > 0 && {
      kind: "Storage error",
      tone: "bad",
      text: `${plural(failedLogs, "failed log")} on ${name}`,
      remedy: "A failed log refuses writes. Check the disk and the broker's log, then restart it.",
    },
    damagedLogs > 0 && {
      kind: "Corruption",
      tone: "bad",
      text: `${plural(damagedLogs, "damaged log")} on ${name}`,
      remedy: "A replicated shard is rebuilt automatically. Otherwise stop the broker, and " +
        "repair the directory that its log names.",
      command: "felix log repair DIRECTORY --dry-run",
    },
    certificate !== null && leftMs < EXPIRY_WARNING_MS && {
      kind: leftMs > 0 ? "Certificate expiring" : "Certificate expired",
      tone: leftMs > 0 ? "warn" : "bad",
      text: `The certificate for ${certificate.listener} of ${name} ` +
        (leftMs > 0 ? `expires in ${duration(leftMs)}` : `expired ${duration(-leftMs)} ago`),
      remedy: "Replace the certificate and key files. The broker reloads them without a restart.",
    },
  ];
  return findings.filter((finding) => finding !== false).map((finding) => ({ ...finding, href }));
}
