// Runs a command line: prints results and errors through the host, and returns the exit code.

import { Call } from "./call.ts";
import { parseCommandLine } from "./command_line.ts";
import { COMMANDS } from "./commands.ts";
import { exitCodeOf } from "./exit_code.ts";
import { helpText } from "./output/help.ts";
import type { OtherCommands } from "./output/help.ts";
import type { CommandHost } from "./host.ts";
import { jsonLine } from "./output/text.ts";
import { visible } from "./output/visible_text.ts";

/** Runs `felix ARGS` and resolves to the exit code. */
export async function runCommand(
  host: CommandHost,
  args: readonly string[],
  others: OtherCommands = {},
): Promise<number> {
  try {
    const parsed = parseCommandLine(COMMANDS, args);
    if ("help" in parsed) host.out(helpText(COMMANDS, parsed.help, others));
    else await parsed.command.run(new Call(host, parsed.args, parsed.flags));
    return 0;
  } catch (error) {
    const exit = exitCodeOf(error);
    if (exit === 0) return exit;
    const message = messageOf(error);
    // Check the raw arguments: parsing them may be what failed.
    const isForScripts = args.includes("--json");
    host.err(isForScripts ? jsonLine({ error: message, exit }) : `felix: ${visible(message)}\n`);
    return exit;
  }
}

/** Blames an old Deno by the rule of the servers' `blameOldDeno`, which a client cannot import. */
function messageOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  const symptoms = /is not (a function|a constructor|defined)|not implemented|its key is p\d+/i;
  const { deno } = Deno.version;
  if (!/^(1|2\.[0-7])\./.test(deno) || !symptoms.test(message)) return message;
  return `Deno ${deno} is too old for this command: install Deno 2.9.10 or later`;
}
