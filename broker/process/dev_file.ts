// The file that gives development tools a broker's addresses. It is written atomically once the
// broker serves and removed when it stops; another process's file is left alone.

import { readFileOrNull } from "@felix/service";
import type { Logger } from "@felix/service";
import type { BrokerSettings } from "../config/settings.ts";
import { replaceFile } from "./files.ts";
import { parseDevInfo } from "./prepare.ts";

/** Writes the file, if one is configured. */
export function describeRunning(
  settings: BrokerSettings,
  broker: {
    readonly port: number;
    readonly alpnPort: number | null;
    readonly kafkaPort?: number | null;
  },
  probes: { readonly port: number },
  log: Logger,
): void {
  const { devFile, devInfo, quicAlpnBind, kafka: { listen } } = settings;
  if (devFile === null) return;
  const address = `${dialHost(settings.quicBind.hostname)}:${broker.port}`;
  const description = {
    broker: address,
    ...(settings.webPlaintext ? { webSocket: `ws://${address}` } : {}),
    ...(quicAlpnBind === null || broker.alpnPort === null
      ? {}
      : { alpnBroker: `${dialHost(quicAlpnBind.hostname)}:${broker.alpnPort}` }),
    ...listen && { kafka: `${dialHost(listen.hostname)}:${broker.kafkaPort ?? listen.port}` },
    metrics: `http://${dialHost(settings.metricsBind.hostname)}:${probes.port}`,
    ...(devInfo === null ? {} : parseDevInfo(devInfo)),
    pid: Deno.pid,
  };
  try {
    replaceFile(devFile, `${JSON.stringify(description, null, 2)}\n`, 0o644);
  } catch (error) {
    log.error("FELIX_DEV_FILE cannot be written", { path: devFile, error, code: "bad_file" });
  }
}

/** Rewrites the file unchanged, which tells the launcher that a reload has finished. */
export function touchRunning({ devFile }: BrokerSettings): void {
  try {
    if (devFile !== null) replaceFile(devFile, Deno.readTextFileSync(devFile), 0o644);
  } catch {
    // Ignore a missing file: it was removed because the broker is stopping.
  }
}

/** Removes the dev file if this process wrote it. */
export function forgetRunning(settings: BrokerSettings): void {
  if (settings.devFile === null) return;
  try {
    const text = readFileOrNull(settings.devFile);
    if (text !== null && JSON.parse(text).pid === Deno.pid) Deno.removeSync(settings.devFile);
  } catch {
    // The file is missing or is not this process's, so leave it.
  }
}

/** The host to dial, on this machine, for a listener that is bound to `bound`. */
function dialHost(bound: string): string {
  if (bound === "0.0.0.0" || bound === "::") return "127.0.0.1";
  return bound.includes(":") ? `[${bound}]` : bound;
}
