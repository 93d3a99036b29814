// Configuration errors. Each message is one line that names the setting as the operator wrote it,
// the problem and, if useful, the fix. It never includes a secret's value.

/** Stable codes of `ConfigError`. */
export type ConfigErrorCode =
  | "bad_argument"
  | "bad_file"
  | "bad_value"
  | "conflict"
  | "missing"
  | "not_available"
  | "unknown_key";

/** An invalid configuration; the process exits with status 2. */
export class ConfigError extends Error {
  override readonly name = "ConfigError";

  /** `message` must be a single line. */
  constructor(readonly code: ConfigErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
  }
}
