// The CLI's interface to its environment. Commands read and print through it, so tests need neither
// files nor a terminal.

/** The environment, terminal and files available to a command. */
export interface CommandHost {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly isOutputTerminal: boolean;
  readonly isInputTerminal: boolean;
  /** Writes to standard output. @throws {OutputClosedError} the pipe is closed */
  out(text: string | Uint8Array): void;
  /** Writes to standard error. */
  err(text: string): void;
  /** Prompts for yes or no. */
  confirm(question: string): boolean;
  readFile(path: string): Promise<Uint8Array>;
  /** Writes a file that only its owner can read, creating its directory. */
  writePrivateFile(path: string, text: string): Promise<void>;
  /** Reads a file, or standard input, in chunks. */
  read(path: string | undefined): AsyncIterable<Uint8Array>;
  /**
   * Calls `stop` on the first SIGINT or SIGTERM instead of exiting. Returns a function that removes
   * the handler.
   */
  onStop?(stop: () => void): () => void;
  /** Serves a page of metrics over HTTP; absent in a host that cannot listen. */
  readonly serveMetrics?: ServeMetrics | undefined;
}

/** Serves `page()` at `/metrics` until it is disposed. Port 0 chooses a free port. */
export type ServeMetrics = (
  address: { readonly host: string; readonly port: number },
  page: () => string,
) => Promise<AsyncDisposable & { readonly url: string }>;

/** The reader closed standard output, as `head` does. */
export class OutputClosedError extends Error {
  /** Name of the class. */
  override readonly name = "OutputClosedError";
}
