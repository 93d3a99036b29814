// What the command knows of the machine it runs on. Everything else in this folder reads and prints
// through it, so that tests need neither files nor a terminal.

import type { ServerRepairs } from "./cluster/server_repairs.ts";

/** The machine, as a command sees it. */
export interface CommandHost {
  /** Variables of the environment. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Whether a person reads the output. */
  readonly isOutputTerminal: boolean;
  /** Whether a person can be asked. */
  readonly isInputTerminal: boolean;
  /** Prints a result. @throws {OutputClosedError} nobody reads it any more */
  out(text: string | Uint8Array): void;
  /** Prints what is not a result. */
  err(text: string): void;
  /** Asks a question that is answered with yes or no. */
  confirm(question: string): boolean;
  /** Reads a file. */
  readFile(path: string): Promise<Uint8Array>;
  /** Writes a file, and its folder, that nobody else may read. */
  writePrivateFile(path: string, text: string): Promise<void>;
  /** Standard input, or a file, piece by piece. */
  read(path: string | undefined): AsyncIterable<Uint8Array>;
  /** Absent in a program that does not include the web console. */
  readonly serveConsole?: ServeConsole | undefined;
  /** Absent in a program that does not include the control plane. */
  readonly loadRepairs?: (() => Promise<ServerRepairs>) | undefined;
}

/** Starts the web console on loopback, for a cluster and with the tokens of the command. */
export type ServeConsole = (options: {
  readonly controlPlanes: readonly string[];
  readonly caCerts: readonly string[];
  readonly namespace: string;
  readonly token: (audience: "felix-broker" | "felix-controlplane") => Promise<string>;
  readonly port: number;
  readonly onLink: (link: string) => void;
}) => Promise<{ link(): string; readonly finished: Promise<void> }>;

/** Whoever read the output has seen enough, as `head` has. */
export class OutputClosedError extends Error {
  /** Name of the class. */
  override readonly name = "OutputClosedError";
}
