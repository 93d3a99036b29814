// Parses a command line against the command table. Pure. An invalid one is rejected before
// connecting, with a suggestion where possible.

import { parseArgs } from "node:util";
import { arity } from "./command.ts";
import type { Command } from "./command.ts";
import { FlagValues, GENERAL_FLAGS, usageError } from "./flags.ts";
import type { FlagTable } from "./flags.ts";
import { didYouMean } from "@felix/client/internal";

/** Maximum length of a flag's value. The system limits the whole command line. */
const MAX_FLAG_CHARACTERS = 65_536;

export type Parsed =
  | { readonly command: Command; readonly args: readonly string[]; readonly flags: FlagValues }
  /** A request for help on the commands that begin with these words. */
  | { readonly help: readonly string[] };

/** Parses `args`. @throws {InvalidArgumentError} */
export function parseCommandLine(commands: readonly Command[], args: readonly string[]): Parsed {
  const known: FlagTable = Object.assign({}, ...commands.map(({ flags }) => flags), GENERAL_FLAGS);
  const { words: written, given, unknown } = split(args, known);
  const words = resolveAlias(commands, written);
  const values = new Map(given);
  const topic = topicOf(commands, words);
  const command = commands.find(({ name }) => name === topic.join(" "));
  const own = { ...command?.flags, ...GENERAL_FLAGS };
  const foreign = unknown ?? [...values.keys()].find((name) => !Object.hasOwn(own, name));
  if (foreign !== undefined && (command !== undefined || unknown !== null)) {
    const guess = didYouMean(`--${foreign}`, Object.keys(own).map((name) => `--${name}`));
    const where = command === undefined ? "" : ` of ${command.name}`;
    return usageError(`no such flag${where}: --${foreign}${guess}`);
  }
  if (values.has("help")) return { help: topic };
  if (command === undefined) {
    if (words.length === topic.length) return { help: topic };
    const next = new Set(under(commands, topic).map(({ name }) => name.split(" ")[topic.length]!));
    const wrong = words[topic.length]!;
    const others = topic.length === 0 ? "" : `; there are ${[...next].join(", ")}`;
    const guess = didYouMean(wrong, next) || others;
    return usageError(`no such command: ${[...topic, wrong].join(" ")}${guess}`);
  }
  const rest = words.slice(topic.length);
  const { least, most } = arity(command.takes);
  if (rest.length < least || rest.length > most) {
    return usageError(`usage: felix ${command.name} ${command.takes}`.trimEnd());
  }
  const flags = new FlagValues(given);
  for (const name of values.keys()) {
    if (["N", "MS"].includes(own[name]!.takes ?? "")) flags.count(name);
    if (own[name]!.takes === "INTEGER") flags.integer(name);
  }
  return { command, args: rest, flags };
}

/** The commands whose names begin with these words. */
export function under(commands: readonly Command[], topic: readonly string[]): Command[] {
  return commands.filter(({ name }) => `${name} `.startsWith(topic.map((it) => `${it} `).join("")));
}

/** `words`, with an alias at their start replaced by the command's name. */
function resolveAlias(commands: readonly Command[], words: readonly string[]): readonly string[] {
  for (const { name, aliases = [] } of commands) {
    for (const alias of aliases.map((each) => each.split(" "))) {
      if (alias.every((word, at) => word === words[at])) {
        return [...name.split(" "), ...words.slice(alias.length)];
      }
    }
  }
  return words;
}

/** The longest prefix of `words` that begins a command's name. */
function topicOf(commands: readonly Command[], words: readonly string[]): string[] {
  let length = 0;
  while (length < words.length && under(commands, words.slice(0, length + 1)).length > 0) length++;
  return words.slice(0, length);
}

/** Separates positional words from flags. */
function split(args: readonly string[], known: FlagTable) {
  const options = Object.fromEntries(
    Object.entries(known).map(([name, { takes, short }]) => [name, {
      type: takes === undefined ? "boolean" as const : "string" as const,
      ...(short === undefined ? {} : { short }),
    }]),
  );
  const { tokens } = parseArgs({ args: [...args], options, strict: false, tokens: true });
  const words: string[] = [];
  const given: [name: string, value: string][] = [];
  let unknown: string | null = null;
  let numberAt = -1;
  for (const token of tokens) {
    if (token.kind === "positional") words.push(token.value);
    if (token.kind !== "option" || token.index === numberAt) continue;
    const written = args[token.index]!;
    if (/^-\d+$/.test(written)) {
      // A negative number, which `parseArgs` would read as short flags.
      numberAt = token.index;
      words.push(written);
      continue;
    }
    const { name, value } = token;
    if (!Object.hasOwn(known, name)) {
      unknown ??= name;
      continue;
    }
    const { takes } = known[name]!;
    if (takes === undefined && value !== undefined) usageError(`--${name} takes no value`);
    if (takes !== undefined && value === undefined) usageError(`--${name} takes a value: ${takes}`);
    if (value !== undefined && value.length > MAX_FLAG_CHARACTERS) {
      usageError(`--${name} is longer than the limit of ${MAX_FLAG_CHARACTERS} characters`);
    }
    given.push([name, value ?? ""]);
  }
  return { words, given, unknown };
}
