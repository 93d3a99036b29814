// The state of a broker's storage and certificates, read when an operator asks. Rule: what cannot
// be read is left out, and never fails the request.

import type { CertificateWatch } from "@felix/service";
import type { LogStore } from "@felix/storage";
import { statfsSync } from "node:fs";
import type { BrokerHealth } from "../server/context.ts";

/** The state now. `directory` holds the logs of `store`. */
export function readHealth(
  store: LogStore | null,
  directory: string | null,
  certificates: CertificateWatch | null,
): BrokerHealth {
  const certificate = certificates?.firstToExpire;
  if (store === null || directory === null) return { certificate };
  return {
    certificate,
    fullWrites: store.counters.fullWrites,
    failedLogs: store.logs.filter(({ failure }) => failure !== null).length,
    damagedLogs: store.damagedLogs,
    disk: diskSpace(directory),
  };
}

/** As `df` counts: blocks reserved for root are neither used nor available. */
function diskSpace(directory: string): BrokerHealth["disk"] {
  // Without the permission, the call would prompt on a terminal and block the broker.
  if (Deno.permissions.querySync({ name: "sys", kind: "statfs" }).state !== "granted") return;
  try {
    const { bsize, blocks, bfree, bavail } = statfsSync(directory, { bigint: true });
    return { bytes: (blocks - bfree + bavail) * bsize, freeBytes: bavail * bsize };
  } catch {
    return undefined;
  }
}
