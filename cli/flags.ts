// Flag definitions and parsed values. A flag's name has the same meaning in every command.

import { InvalidArgumentError } from "@felix/client";

export interface Flag {
  /** Placeholder for the flag's value; `N` and `MS` denote integers. Absent for a boolean flag. */
  readonly takes?: string;
  /** One-letter alias. */
  readonly short?: string;
  /** Short help text. */
  readonly summary: string;
}

/** Flags by name, without the dashes. */
export type FlagTable = Readonly<Record<string, Flag>>;

/** Flags that every command takes. */
export const GENERAL_FLAGS: FlagTable = {
  brokers: { takes: "ADDRESSES", summary: "host:port of one or several brokers" },
  controlplane: {
    takes: "URL",
    summary: "address of the control plane, or several, comma-separated",
  },
  "controlplane-file": { takes: "FILE", summary: "the file that `deno task controlplane` writes" },
  tenant: { takes: "NAME", summary: "tenant" },
  namespace: { takes: "NAME", short: "n", summary: "namespace; default `default`" },
  credentials: { takes: "FILE", summary: "file that `felix credential create` wrote" },
  token: { takes: "TOKEN", summary: "access token; other users may see it: prefer a file" },
  "token-file": { takes: "FILE", summary: "file with the access token" },
  "ca-file": { takes: "FILE", summary: "root certificates of a private cluster, in PEM" },
  "server-name": { takes: "NAME", summary: "name on the brokers' certificate" },
  context: { takes: "NAME", summary: "a saved context, or a directory with credentials.json" },
  config: { takes: "FILE", summary: "file with the contexts" },
  transport: { takes: "NAME", summary: "auto (default), quic, tcp or websocket" },
  alpn: { summary: "offer the protocol id felix/1" },
  json: { summary: "JSON for scripts, errors included" },
  help: { short: "h", summary: "show help" },
};

/** The flags of one command line. */
export class FlagValues {
  readonly #values: ReadonlyMap<string, string>;
  readonly #given: readonly (readonly [string, string])[];

  /** Takes name-value pairs; a boolean flag that is set has an empty value. */
  constructor(values: Iterable<readonly [name: string, value: string]>) {
    this.#given = [...values];
    this.#values = new Map(this.#given);
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  text(name: string): string | undefined {
    return this.#values.get(name);
  }

  /** Every value of a flag that may be repeated. */
  all(name: string): string[] {
    return this.#given.filter(([given]) => given === name).map(([, value]) => value);
  }

  /** A flag's value as a number. @throws {InvalidArgumentError} it is not a whole number */
  count(name: string): number | undefined {
    return this.#number(name, /^\d+$/);
  }

  /** The value of a flag that takes a whole number, which may be negative. */
  integer(name: string): number | undefined {
    return this.#number(name, /^-?\d+$/);
  }

  #number(name: string, form: RegExp): number | undefined {
    const text = this.#values.get(name);
    if (text === undefined) return undefined;
    const number = Number(text);
    if (form.test(text) && Number.isSafeInteger(number)) return number;
    return usageError(`--${name} takes a whole number, not ${JSON.stringify(text)}`);
  }
}

/** Reports a usage error. @throws {InvalidArgumentError} always */
export function usageError(message: string): never {
  throw new InvalidArgumentError({ message, operation: "command line" });
}
