// Templates for admin commands: list resources, show one, or perform an action. Text and JSON
// output contain the same facts, under the API's field names.

import { AdminClient } from "@felix/client/admin";
import { snake } from "@felix/client/internal";
import { YES } from "../arguments.ts";
import { type Call, placeText } from "../call.ts";
import type { Command } from "../command.ts";
import { table } from "../output/text.ts";
import { visible } from "../output/visible_text.ts";
import { adminOptions } from "./access.ts";

/** The members of a `Command` that the caller of each helper in this file supplies. */
type Described = Pick<Command, "name" | "aliases" | "summary" | "flags" | "examples"> & {
  /** The argument syntax, as in `Command.takes`; by default there are no arguments. */
  readonly takes?: string;
};

export interface Listing<Item> extends Described {
  /** Name of the list in JSON output. */
  readonly items: string;
  list(admin: AdminClient, call: Call): AsyncIterable<Item> | Promise<readonly Item[]>;
  /** Table columns: each header with a function that returns its cell. */
  readonly columns: Readonly<Record<string, (item: Item, call: Call) => unknown>>;
}

/** A command that prints one resource, possibly after changing it. */
export interface Showing extends Described {
  /** Whether the command runs without a token. */
  readonly isOpen?: boolean;
  show(admin: AdminClient, call: Call): Promise<object>;
}

/** A command that performs an action on its arguments. */
export interface Doing extends Described {
  /** The word printed on success, such as `deleted`. */
  readonly done: string;
  /** Confirmation prompt for an irreversible action. */
  readonly question?: (call: Call) => string;
  /** For a question about something in a namespace: what the arguments say about that namespace. */
  readonly within?: (call: Call) => Within;
  /** Performs the action; may resolve to a note to print. */
  run(admin: AdminClient, call: Call): Promise<string | void>;
}

/** Creates the call's admin client; sends no request. */
export async function adminClient(call: Call, isOpen = false): Promise<AdminClient> {
  const onWarning = (message: string) => call.host.err(`warning: ${visible(message)}\n`);
  return new AdminClient({ ...await adminOptions(call, isOpen), onWarning });
}

/** A namespace; the tenant and the name default to the call's. `null` is a whole tenant. */
interface Within {
  readonly tenant?: string;
  readonly namespace?: string | null;
}

/** Like `Call.confirm`, but first names the control plane, and the tenant or namespace. */
export async function confirmOnCluster(
  call: Call,
  question: string,
  within?: Within,
): Promise<void> {
  if (call.flags.has("yes")) return;
  const options = await adminOptions(call, false);
  const namespace = within?.namespace === null
    ? undefined
    : within && (within.namespace ?? options.namespace ?? "default");
  const place = placeText(String(options.url), within?.tenant ?? options.tenant, namespace);
  call.confirm(`${place}: ${question}`);
}

export function listing<Item extends object>(of: Listing<Item>): Command {
  return {
    ...described(of),
    async run(call) {
      using admin = await adminClient(call);
      const list = of.list(admin, call);
      const items = list instanceof Promise ? await list : await Array.fromAsync(list);
      const cells = Object.values(of.columns);
      const rows = items.map((item) => cells.map((cell) => textOf(cell(item, call))));
      call.print({ [of.items]: forScripts(items) }, table(Object.keys(of.columns), rows));
    },
  };
}

/** Builds a command that prints one resource. */
export function showing(of: Showing): Command {
  return {
    ...described(of),
    async run(call) {
      using admin = await adminClient(call, of.isOpen);
      printMembers(call, await of.show(admin, call));
    },
  };
}

/** Prints one resource, field by field. */
export function printMembers(call: Call, thing: object): void {
  const shown = forScripts(thing) as object;
  call.print(shown, table(["NAME", "VALUE"], membersOf(shown)));
}

/** Builds an action command. */
export function doing(of: Doing): Command {
  const { takes = "", flags, question } = of;
  return {
    ...described(of),
    ...(question === undefined ? {} : { flags: { ...flags, ...YES } }),
    async run(call) {
      if (question !== undefined) await confirmOnCluster(call, question(call), of.within?.(call));
      using admin = await adminClient(call);
      const note = await of.run(admin, call);
      const names = takes.toLowerCase().split(" ");
      const named = Object.fromEntries(call.args.map((argument, at) => [names[at], argument]));
      const text = [of.done, ...call.args].join(" ");
      if (typeof note !== "string") return call.printLine({ ...named, done: of.done }, text);
      call.printLine({ ...named, done: of.done, note }, `${text}: ${note}`);
    },
  };
}

function described({ name, aliases = [], summary, flags, examples, takes = "" }: Described) {
  return { name, aliases, summary, examples, takes, ...(flags === undefined ? {} : { flags }) };
}

/** Converts field names to the API's snake_case; user-defined label names are unchanged. */
export function forScripts(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(forScripts);
  if (typeof value !== "object" || value === null) return value;
  // Copy `incarnation` explicitly, because it is not enumerable on a stream or cache.
  const all = "incarnation" in value ? { ...value, incarnation: value.incarnation } : value;
  return Object.fromEntries(
    Object.entries(all).map(([name, member]) => [
      snake(name),
      name === "labels" ? member : forScripts(member),
    ]),
  );
}

/** Flattens nested fields to rows named `a.b`. */
function membersOf(shown: object, before = ""): string[][] {
  return Object.entries(shown).flatMap(([name, value]) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? membersOf(value, `${before}${name}.`)
      : [[`${before}${name}`, name.endsWith("_at_millis") ? momentOf(value) : textOf(value)]]
  );
}

function momentOf(millis: unknown): string {
  return new Date(Number(millis)).toISOString();
}

function textOf(value: unknown): string {
  if (value === undefined || value === null || value === "") return "-";
  if (Array.isArray(value)) return value.length === 0 ? "-" : value.join(",");
  if (typeof value === "boolean") return value ? "yes" : "no";
  return String(value);
}
