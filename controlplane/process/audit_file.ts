// The audit log file. To rotate it, rename it and send SIGHUP; no events are lost in between.

import { ConfigError, lineWriter } from "@felix/service";

/** A file that lines are appended to. */
export class AuditFile {
  /** Appends a line, which must include its line break. */
  readonly write = lineWriter({ writeSync: (bytes) => this.#file.writeSync(bytes) });
  readonly #path: string;
  #file: Deno.FsFile;

  /** Opens the file. @throws {ConfigError} if it is not writable */
  constructor(path: string) {
    this.#path = path;
    this.#file = open(path);
  }

  /** Reopens the path, creating the file if it was rotated away. @throws {ConfigError} */
  reopen(): void {
    const next = open(this.#path);
    this.#file.close();
    this.#file = next;
  }

  close(): void {
    this.#file.close();
  }
}

function open(path: string): Deno.FsFile {
  try {
    return Deno.openSync(path, { append: true, create: true, mode: 0o600 });
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : cause;
    throw new ConfigError("bad_file", `FELIX_AUDIT_LOG_FILE: cannot be written: ${why}`, { cause });
  }
}
