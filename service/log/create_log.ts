// Server logging on LogTape, with one sink, one filter and Felix's line formats. LogTape's
// configuration is per event loop, so each one configures it once, at startup.

import { configureSync, getLogger } from "@logtape/logtape";
import type { Logger as TapeLogger, LogLevel as TapeLevel, LogRecord } from "@logtape/logtape";
import type { LogFields, Logger, LogLevel } from "./logger.ts";
import { parseLogFilter, passes } from "./filter.ts";
import type { LogFilter } from "./filter.ts";
import { jsonLine, textLine } from "./format.ts";

const ROOT = "felix";
const TO_TAPE: Readonly<Record<LogLevel, TapeLevel>> = {
  trace: "trace",
  debug: "debug",
  info: "info",
  warn: "warning",
  error: "error",
};

/** Output format of the log. */
export type LogFormat = "json" | "text";

/** The operator's logging settings. */
export interface LogSettings {
  /** Level filter, as `info` or `info,broker.publish=debug`. */
  readonly log: string;
  /** Output format; `null` means text on a terminal, JSON elsewhere. */
  readonly logFormat: LogFormat | null;
}

/** Options for `createLog`. */
export interface LogOptions {
  /** The process's component name, such as `broker`. */
  readonly component: string;
  /** The value of `FELIX_LOG`; an invalid filter counts as `info`. */
  readonly filter: string;
  readonly format: LogFormat;
  /** Writes one line, including its newline. Must not throw. */
  write(line: string): void;
  /** Fields added to every line. */
  readonly fields?: LogFields;
}

/** Configures logging for this event loop and returns the log of its component. */
export function createLog(options: LogOptions): Logger {
  const parsed = parseLogFilter(options.filter);
  const filter: LogFilter = "problem" in parsed ? { root: "info", components: new Map() } : parsed;
  const format = options.format === "json" ? jsonLine : textLine;
  const write = (record: LogRecord): void => {
    options.write(format({
      wallMs: record.timestamp,
      level: fromTape(record.level),
      component: record.category.slice(1).join("."),
      msg: String(record.rawMessage),
      fields: { ...options.fields, ...record.properties },
    }));
  };
  configureSync({
    reset: true,
    sinks: { lines: write },
    loggers: [
      { category: [ROOT], lowestLevel: "trace", sinks: ["lines"] },
      { category: ["logtape", "meta"], lowestLevel: "error", sinks: ["lines"] },
    ],
  });
  return new TapeLog(options.component, getLogger([ROOT, options.component]), filter);
}

/** Creates a log on standard output; the default format is text on a terminal, else JSON. */
export function createProcessLog(
  component: string,
  { log: filter, logFormat }: LogSettings,
  fields: LogFields = {},
): Logger {
  const format = logFormat ?? (Deno.stdout.isTerminal() ? "text" : "json");
  return createLog({ component, filter, format, write: lineWriter(Deno.stdout), fields });
}

class TapeLog implements Logger {
  readonly #component: string;
  readonly #logger: TapeLogger;
  readonly #filter: LogFilter;
  readonly #enabled: Readonly<Record<LogLevel, boolean>>;

  constructor(component: string, logger: TapeLogger, filter: LogFilter) {
    this.#component = component;
    this.#logger = logger;
    this.#filter = filter;
    this.#enabled = {
      trace: passes(filter, component, "trace"),
      debug: passes(filter, component, "debug"),
      info: passes(filter, component, "info"),
      warn: passes(filter, component, "warn"),
      error: passes(filter, component, "error"),
    };
  }

  trace(msg: string, fields?: LogFields): void {
    this.#emit("trace", msg, fields);
  }

  debug(msg: string, fields?: LogFields): void {
    this.#emit("debug", msg, fields);
  }

  info(msg: string, fields?: LogFields): void {
    this.#emit("info", msg, fields);
  }

  warn(msg: string, fields?: LogFields): void {
    this.#emit("warn", msg, fields);
  }

  error(msg: string, fields?: LogFields): void {
    this.#emit("error", msg, fields);
  }

  child(component: string): Logger {
    const name = `${this.#component}.${component}`;
    return new TapeLog(name, this.#logger.getChild(component), this.#filter);
  }

  enabled(level: LogLevel): boolean {
    return this.#enabled[level];
  }

  #emit(level: LogLevel, msg: string, fields: LogFields = {}): void {
    if (!this.#enabled[level]) return;
    this.#logger.emit({
      timestamp: Date.now(),
      level: TO_TAPE[level],
      message: [msg],
      rawMessage: msg,
      properties: { ...fields },
    });
  }
}

function fromTape(level: TapeLevel): LogLevel {
  if (level === "warning") return "warn";
  return level === "fatal" ? "error" : level;
}

/** A writer of lines to a file descriptor; a reader that has gone away is not an error. */
export function lineWriter(
  target: { writeSync(bytes: Uint8Array): number },
): (line: string) => void {
  const encoder = new TextEncoder();
  return (line) => {
    let rest = encoder.encode(line);
    try {
      while (rest.length > 0) rest = rest.subarray(target.writeSync(rest));
    } catch {
      // The log's reader has gone; keep serving.
    }
  };
}

/** A log that writes nothing. */
export const silentLog: Logger = {
  trace: () => {},
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
  child: () => silentLog,
  enabled: () => false,
};
