// `felix completions`: a shell completion script, generated from the command table. It makes no
// requests, so a key press never waits for a broker.

import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { GENERAL_FLAGS, usageError } from "../flags.ts";

/** Maps the words typed so far, each followed by a space, to the possible next words. */
function nextWords(commands: readonly Command[]): Map<string, Set<string>> {
  const next = new Map<string, Set<string>>();
  for (const { name, aliases = [], flags = {} } of commands) {
    let before = "";
    for (const word of name.split(" ")) {
      next.set(before, (next.get(before) ?? new Set()).add(word));
      before += `${word} `;
    }
    const all = Object.keys({ ...flags, ...GENERAL_FLAGS });
    // An alias is not offered, but its flags are completed.
    for (const spelling of [name, ...aliases]) {
      next.set(`${spelling} `, new Set(all.map((flag) => `--${flag}`)));
    }
  }
  return next;
}

/** The script for bash, which zsh also accepts. */
function bashScript(commands: readonly Command[]): string {
  // Longest prefix first: the shell takes the first matching pattern.
  const cases = [...nextWords(commands)].reverse().sort(([a], [b]) => b.length - a.length);
  const lines = cases.map(([before, words]) =>
    `    ${before === "" ? '""' : `"${before}"*`}) next="${[...words].join(" ")}" ;;`
  );
  return `_felix() {
  local before="" next="" at
  for ((at = 1; at < COMP_CWORD; at++)); do
    [[ \${COMP_WORDS[at]} == -* ]] || before+="\${COMP_WORDS[at]} "
  done
  case $before in
${lines.join("\n")}
  esac
  COMPREPLY=($(compgen -W "$next" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _felix felix
`;
}

function fishScript(commands: readonly Command[]): string {
  const lines = [...nextWords(commands)].map(([before, words]) => {
    const isCommand = [...words].some((word) => word.startsWith("--"));
    const pattern = `'${before}${isCommand ? "*" : ""}'`;
    // Do not offer file names where a command is expected.
    return `complete -c felix ${
      isCommand ? "" : "-f "
    }-n "string match -q -- ${pattern} (__felix_before)" ` +
      `-a '${[...words].join(" ")}'`;
  });
  return `function __felix_before
  set -l words (string match -v -- '-*' (commandline -opc)[2..-1])
  string join '' -- $words' ' ''
end
${lines.join("\n")}
`;
}

/** The script for a shell. @throws {InvalidArgumentError} no such shell */
function completionScript(shell: string, commands: readonly Command[]): string {
  switch (shell) {
    case "bash":
      return bashScript(commands);
    case "zsh":
      return `autoload -U +X bashcompinit && bashcompinit\n${bashScript(commands)}`;
    case "fish":
      return fishScript(commands);
    default:
      return usageError(`completions are for bash, zsh or fish, not ${shell}`);
  }
}

/** Builds `felix completions`, which prints a shell completion script for `commands` and itself. */
export function completionsCommand(commands: readonly Command[]): Command {
  const command: Command = {
    name: "completions",
    takes: "SHELL",
    summary: "print a completion script for bash, zsh or fish",
    examples: ["completions bash"],
    run(call: Call): Promise<void> {
      const script = completionScript(call.args[0]!, [...commands, command]);
      call.print({ script }, script);
      return Promise.resolve();
    },
  };
  return command;
}
