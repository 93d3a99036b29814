// `felix context`: saves named connection settings. Only flags are saved, never environment
// variables, and only the owner can read the file.

import { resolve } from "node:path";
import { NotFoundError } from "@felix/client";
import { YES } from "./arguments.ts";
import type { Call } from "./call.ts";
import type { Command } from "./command.ts";
import { CONTEXT_FLAGS, contextsPath } from "./contexts.ts";
import type { Contexts } from "./contexts.ts";
import { usageError } from "./flags.ts";
import { table } from "./output/text.ts";

async function keep(call: Call, contexts: Contexts): Promise<void> {
  const path = contextsPath(call.flags, call.host.environment);
  if (path === null) usageError("there is no home directory: name the contexts file with --config");
  const { contextsText } = await import("./contexts_file.ts");
  await call.host.writePrivateFile(path, contextsText(contexts));
}

/** The saved contexts, which must include `name`. @throws {NotFoundError} it is missing */
async function contextsWith(call: Call, name: string): Promise<Contexts> {
  const contexts = await call.contexts();
  if (contexts.named.has(name)) return contexts;
  throw new NotFoundError({ message: `there is no context ${name}`, operation: "context" });
}

async function add(call: Call): Promise<void> {
  const name = call.args[0]!;
  const { flags } = call;
  if (!/^[\w-]+$/.test(name)) usageError("a context's name has letters, digits, _ and - only");
  const { current, named } = await call.contexts();
  if (named.has(name) && !flags.has("replace")) usageError(`${name} already exists: use --replace`);
  const values = CONTEXT_FLAGS.filter((flag) => flags.has(flag)).map((flag) => {
    const text = flags.text(flag)!;
    return [flag, flag.endsWith("-file") || flag === "credentials" ? resolve(text) : text] as const;
  });
  if (values.length === 0) usageError("give the flags to save in the context, such as --brokers");
  const isCurrent = current === null || flags.has("use");
  const next = isCurrent ? name : current;
  await keep(call, { current: next, named: new Map([...named, [name, new Map(values)]]) });
  call.printLine({ context: name, current: next === name }, `added ${name}`);
}

async function use(call: Call): Promise<void> {
  const name = call.args[0]!;
  const { named } = await contextsWith(call, name);
  await keep(call, { current: name, named });
  call.printLine({ context: name, current: true }, `now ${name}`);
}

async function list(call: Call): Promise<void> {
  const { current, named } = await call.contexts();
  const contexts = [...named].map(([name, flags]) => ({
    name,
    current: name === current,
    brokers: flags.get("brokers") ?? null,
    tenant: flags.get("tenant") ?? null,
    namespace: flags.get("namespace") ?? null,
  }));
  const rows = contexts.map((context) => [
    context.name,
    context.current ? "yes" : "no",
    context.brokers ?? "-",
    context.tenant ?? "-",
    context.namespace ?? "-",
  ]);
  call.print({ contexts }, table(["NAME", "CURRENT", "BROKERS", "TENANT", "NAMESPACE"], rows));
}

async function remove(call: Call): Promise<void> {
  const name = call.args[0]!;
  const { current, named } = await contextsWith(call, name);
  call.confirm(`Delete the context ${name}?`);
  const left = new Map([...named].filter(([each]) => each !== name));
  await keep(call, { current: current === name ? null : current, named: left });
  call.printLine({ context: name, done: "removed" }, `removed ${name}`);
}

export const CONTEXT_COMMANDS: readonly Command[] = [
  {
    name: "context create",
    aliases: ["context add"],
    takes: "NAME",
    summary: "save the general flags of this call under a name",
    flags: {
      use: { summary: "make it the current context; automatic for the first one" },
      replace: { summary: "overwrite an existing context of this name" },
    },
    examples: ["context create shop --brokers shop.example:5000 --tenant acme --token-file token"],
    run: add,
  },
  {
    name: "context use",
    takes: "NAME",
    summary: "make a context the current one",
    examples: ["context use shop"],
    run: use,
  },
  {
    name: "context list",
    aliases: ["context ls"],
    takes: "",
    summary: "list contexts",
    examples: ["context list"],
    run: list,
  },
  {
    name: "context delete",
    aliases: ["context rm"],
    takes: "NAME",
    summary: "delete a context",
    flags: YES,
    examples: ["context delete shop --yes"],
    run: remove,
  },
];
