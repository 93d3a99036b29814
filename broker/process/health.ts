// The health of a broker's process, storage and certificates, read on an operator's request. Values
// that cannot be read are omitted and never fail the request.

import type { CertificateWatch } from "@felix/service";
import type { LogStore } from "@felix/storage";
import type { BrokerHealth } from "../server/context.ts";
import { VERSION } from "./version.ts";

export function readHealth(
  store: LogStore | null,
  certificates: CertificateWatch | null,
): BrokerHealth {
  const certificate = certificates?.firstToExpire;
  const process = { version: VERSION, memoryBytes: Deno.memoryUsage().rss, certificate };
  if (store === null) return process;
  const disk = store.reserve.measure();
  return {
    ...process,
    fullWrites: store.counters.fullWrites,
    failedLogs: store.logs.filter(({ failure }) => failure !== null).length,
    damagedLogs: store.damagedLogs,
    disk: disk === null
      ? undefined
      : { bytes: BigInt(disk.bytes), freeBytes: BigInt(disk.freeBytes) },
  };
}
