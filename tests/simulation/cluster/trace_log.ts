// The logger of a simulated process: its lines go into the run's trace.

import type { LogFields, Logger, LogLevel } from "@felix/service";
import type { SimulatedProcess } from "./scheduler.ts";

/** Logs at debug level and above while `process` lives. */
export function traceLog(process: SimulatedProcess): Logger {
  const at = (level: LogLevel) => (message: string, fields: LogFields = {}) => {
    // Drop lines from dead processes, and certificate errors: simulated brokers have no certificate
    // files to reload.
    if (process.isDead || fields.code === "bad_certificate") return;
    // Skip lines about closed connections: every probe would log several.
    if (fields.reason === "client closed") return;
    const details = Object.entries(fields).map(([name, value]) => ` ${name}=${textOf(value)}`);
    process.scheduler.trace(process.name, `${level} ${message}${details.join("")}`);
  };
  const log: Logger = {
    trace: () => {},
    debug: at("debug"),
    info: at("info"),
    warn: at("warn"),
    error: at("error"),
    child: () => log,
    enabled: (level) => level !== "trace",
  };
  return log;
}

function textOf(value: unknown): string {
  if (typeof value !== "object" || value instanceof Error) return String(value);
  return Deno.inspect(value, { breakLength: Infinity });
}
