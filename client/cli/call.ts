// One call of a command: its arguments, its connection, and how it prints and asks. Rule: a command
// understands its arguments before it connects, so that a mistake never depends on a broker.

import { join } from "node:path";
import { connect } from "../client.ts";
import type { FelixClient } from "../client_types.ts";
import { FelixError } from "../errors/felix_error.ts";
import { DEVELOPMENT_FILE } from "../token/development_file.ts";
import type { ConnectOptions } from "../config/options.ts";
import { connectionOptions } from "./connection.ts";
import { chosenContext, CONTEXT_CREDENTIALS, contextsPath, readContexts } from "./contexts.ts";
import type { Contexts } from "./contexts.ts";
import { FlagValues, misused } from "./flags.ts";
import type { CommandHost } from "./host.ts";
import { bytesMember, joinBytes, jsonLine, printable } from "./output/text.ts";
import { visible } from "./output/visible_text.ts";
import { decodeFile } from "../runtime/decode_file.ts";

/** Quick enough for a person who waits, patient enough for a slow network. */
const DIAL = { dialTimeoutMs: 3000, reconnect: { attempts: 2 } };

/** One call of a command. */
export class Call {
  readonly host: CommandHost;
  readonly args: readonly string[];
  readonly flags: FlagValues;

  /** A call with arguments that were understood. */
  constructor(host: CommandHost, args: readonly string[], flags: FlagValues) {
    this.host = host;
    this.args = args;
    this.flags = flags;
  }

  /** Whether a script reads the output. */
  get json(): boolean {
    return this.flags.has("json") || this.flags.text("format") === "json";
  }

  /** The contexts there are. @throws {InvalidArgumentError} */
  async contexts(): Promise<Contexts> {
    const path = contextsPath(this.flags, this.host.environment);
    return readContexts(path === null ? "" : await this.textOf(path) ?? "");
  }

  /** The context that counts: the one that is named, else the current one. */
  async context(): Promise<{ readonly isNamed: boolean; readonly flags: FlagValues }> {
    const name = this.flags.text("context") || this.host.environment["FELIX_CONTEXT"] || null;
    const contexts = await this.contexts();
    if (name !== null && !contexts.named.has(name)) {
      const file = join(name, CONTEXT_CREDENTIALS);
      if (await this.textOf(file).catch(() => null) !== null) {
        return { isNamed: true, flags: new FlagValues([["credentials", file]]) };
      }
      if (/[\\/.]/.test(name)) {
        misused(`${file} cannot be read: give a directory such as admin/ of felix cluster init`);
      }
    }
    return { isNamed: name !== null, flags: chosenContext(contexts, name) };
  }

  /** Where and as whom it connects. @throws {InvalidArgumentError} something is set nowhere */
  async connectOptions(): Promise<ConnectOptions> {
    const { isNamed, flags: context } = await this.context();
    return connectionOptions(this.flags, this.host.environment, {
      // A context that is named is meant; the current one is only what is left.
      development: isNamed ? null : await this.developmentText(),
      context,
    });
  }

  /** Connects; the command closes. */
  async connect(defaults: Partial<ConnectOptions> = {}): Promise<FelixClient> {
    const options = await this.connectOptions();
    // To the client a file that cannot be read is a token that was refused.
    if (typeof options.token === "object") await options.token.token();
    return await connect({ ...DIAL, ...defaults, ...options });
  }

  /** Text of the file that `deno task dev` writes; `null` when there is none. */
  developmentText(): Promise<string | null> {
    return this.textOf(this.host.environment["FELIX_DEV_FILE"] || DEVELOPMENT_FILE);
  }

  /** A text file; `null` when there is none. */
  async textOf(path: string): Promise<string | null> {
    try {
      return decodeFile(await this.host.readFile(path));
    } catch (error) {
      if (error instanceof Error && "code" in error && error.code === "ENOENT") return null;
      throw error;
    }
  }

  /** Prints a result: an object for scripts, for people a line with tabs between `fields`. */
  printLine(object: object, ...fields: readonly string[]): void {
    this.print(object, `${fields.map((field) => visible(field)).join("\t")}\n`);
  }

  /** Prints a result: an object for scripts, for people a text that is safe to show. */
  print(object: object, text: string): void {
    this.host.out(this.json ? jsonLine(object) : text);
  }

  /** Prints a record: `members` and its bytes for scripts, else `label`, a tab and the bytes. */
  printRecord(members: object, name: string, bytes: Uint8Array, label: string | null): void {
    if (this.json) return this.host.out(jsonLine({ ...members, ...bytesMember(name, bytes) }));
    const shown = this.host.isOutputTerminal ? printable(bytes, label !== null) : bytes;
    this.host.out(joinBytes(label === null ? "" : `${visible(label)}\t`, shown, "\n"));
  }

  /**
   * Goes on only with `--yes` or when a person says so.
   * @throws {InvalidArgumentError} nobody can be asked
   * @throws {FelixError} `declined`
   */
  confirm(question: string): void {
    if (this.flags.has("yes")) return;
    if (!this.host.isInputTerminal || this.json) misused(`${question} Confirm with --yes`);
    if (this.host.confirm(visible(question))) return;
    throw new FelixError("declined", { message: "nothing was changed", operation: "confirm" });
  }
}
