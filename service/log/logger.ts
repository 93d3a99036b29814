// The logging interface that the servers are written against.
// `msg` is constant text and everything that varies is a field (spec/operations.md §10); fields
// never hold tokens, payloads or, at info and above, cache keys.

/** Fields of a line; names as spec/operations.md §10 lists them. */
export type LogFields = Readonly<Record<string, unknown>>;

/** A component's log. */
export interface Logger {
  /** The most verbose level, off by default. */
  trace(msg: string, fields?: LogFields): void;
  /** Detail for debugging a component. */
  debug(msg: string, fields?: LogFields): void;
  /** A normal event that is of interest to operators. */
  info(msg: string, fields?: LogFields): void;
  /** A problem that an operator should look at. */
  warn(msg: string, fields?: LogFields): void;
  /** A failure. */
  error(msg: string, fields?: LogFields): void;
  /** The logger of a subcomponent, such as `broker` -> `broker.publish`. */
  child(component: string): Logger;
  /** Whether `level` is enabled; use it to skip computing expensive fields. */
  enabled(level: LogLevel): boolean;
}

/** Levels, least urgent first. */
export type LogLevel = "trace" | "debug" | "info" | "warn" | "error";
