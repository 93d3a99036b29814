// Help text, generated from the command table. Pure. The overview has one line per first word; the
// help for that word lists its subcommands.

import type { Command } from "../command.ts";
import { GENERAL_FLAGS } from "../flags.ts";
import type { FlagTable } from "../flags.ts";
import { under } from "../command_line.ts";
import { TOPICS } from "../commands.ts";
import { EXIT_CODES } from "../exit_code.ts";
import { SERVERS } from "../programs.ts";

/** A help entry: a name and its description. */
type Line = readonly [string, string];

/** Maximum width of a help line. */
const COLUMNS = 100;
const TOUR = ["pub events hello", "sub events --from earliest", "group list events"];

/** The commands that parse their own arguments, and have their own help. */
const OTHERS: readonly Line[] = [
  ...Object.entries(SERVERS).map(([name, { summary }]): Line => [name, summary]),
  ["log", "dump, verify or repair a local log, without a broker"],
  ["raft", "inspect and manage a Raft group"],
];

const CONNECTING = `
In the directory where \`deno task dev\` runs (or \`deno task controlplane\`, for cluster commands),
no connection settings are needed. Elsewhere, set FELIX_BROKERS or FELIX_CONTROLPLANE_URL,
FELIX_AUTH_TENANT, FELIX_AUTH_TOKEN_FILE and FELIX_CA_FILE, or pass flags, which override them.
A credentials file has them all: --credentials FILE, or --context DIR for DIR/credentials.json.
`;

/** Help about the commands that begin with `topic`; all of them when it is empty. */
export function helpText(
  commands: readonly Command[],
  topic: readonly string[],
): string {
  const about = under(commands, topic);
  const [first] = about;
  if (first?.name === topic.join(" ")) return helpOf(first);
  if (topic.length > 0) {
    const own = `${topic.join(" ")} `.length;
    const usage = about.map((command): Line => [usageOf(command).slice(own), command.summary]);
    const examples = about.map((command): Line => [`felix ${command.examples[0]}`, ""]);
    const name = topic.join(" ");
    return `usage: felix ${name} COMMAND ` +
      `...\n\n${TOPICS[name]}\n\ncommands\n${lines(usage)}\nexamples\n${lines(examples)}\nfelix ` +
      `${name} COMMAND --help describes a command\n`;
  }
  const shown = [...overview(commands), ...OTHERS];
  return "usage: felix COMMAND " +
    `...\n\ncommands\n${lines(shown)}\nexamples\n${
      lines(TOUR.map((example): Line => [`felix ${example}`, ""]))
    }\ngeneral ` +
    `flags\n${lines(flagLines(GENERAL_FLAGS))}\nexit ` +
    `codes\n${lines(Object.entries(EXIT_CODES))}${CONNECTING}\nfelix COMMAND --help describes ` +
    "a command\n";
}

/** Builds the overview: one line per top-level command word. */
function overview(commands: readonly Command[]): Line[] {
  return [...new Set(commands.map(({ name }) => name.split(" ")[0]!))].map((word): Line => {
    const own = under(commands, [word]);
    if (own[0]!.name === word) return [usageOf(own[0]!), own[0]!.summary];
    const verbs = new Set(own.map(({ name }) => name.split(" ")[1]!));
    return [`${word} COMMAND`, `${TOPICS[word]}: ${[...verbs].join(", ")}`];
  });
}

/** A command's usage line, without the leading `felix`. */
export function usageOf({ name, takes }: Command): string {
  return `${name} ${takes}`.trimEnd();
}

/** Help entries for flags: the syntax and description of each. */
export function flagLines(flags: FlagTable): Line[] {
  return Object.entries(flags).map(([name, { takes = "", short, summary }]) => {
    const letter = short === undefined ? "" : `-${short}, `;
    return [`${letter}--${name} ${takes}`.trimEnd(), summary];
  });
}

function helpOf(command: Command): string {
  const { summary, aliases = [], flags = {}, examples } = command;
  const own = flagLines(flags);
  return `usage: felix ${usageOf(command)}${own.length === 0 ? "" : " [flags]"}\n\n${summary}\n` +
    (aliases.length === 0 ? "" : `\naliases: ${aliases.join(", ")}\n`) +
    (own.length === 0 ? "" : `\nflags\n${lines(own)}`) +
    `\nexamples\n${lines(examples.map((example): Line => [`felix ${example}`, ""]))}` +
    "\nfelix --help lists the general flags\n";
}

function lines(entries: readonly Line[]): string {
  const width = Math.max(...entries.map(([name]) => name.length));
  const indent = " ".repeat(width + 4);
  return entries.map(([name, text]) => {
    const folded = fold(text, COLUMNS - indent.length).join(`\n${indent}`);
    return `  ${`${name.padEnd(width)}  ${folded}`.trimEnd()}\n`;
  }).join("");
}

/** Wraps `text` to lines of at most `columns` characters; longer words are not split. */
function fold(text: string, columns: number): string[] {
  const folded = [""];
  for (const word of text.split(" ")) {
    const longer = `${folded.at(-1)} ${word}`.trimStart();
    if (longer.length > columns) folded.push(word);
    else folded[folded.length - 1] = longer;
  }
  return folded;
}
