// The state of a broker's storage and certificates, read when an operator asks. Rule: what cannot
// be read is left out, and never fails the request.

import type { CertificateWatch } from "@felix/service";
import type { LogStore } from "@felix/storage";
import type { BrokerHealth } from "../server/context.ts";

/** The state now. */
export function readHealth(
  store: LogStore | null,
  certificates: CertificateWatch | null,
): BrokerHealth {
  const certificate = certificates?.firstToExpire;
  if (store === null) return { certificate };
  const disk = store.reserve.measure();
  return {
    certificate,
    fullWrites: store.counters.fullWrites,
    failedLogs: store.logs.filter(({ failure }) => failure !== null).length,
    damagedLogs: store.damagedLogs,
    disk: disk === null
      ? undefined
      : { bytes: BigInt(disk.bytes), freeBytes: BigInt(disk.freeBytes) },
  };
}
