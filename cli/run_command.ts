// Runs a command line: prints results and errors through the host, and returns the exit code.

import { blameOldDeno } from "@felix/service/internal";
import { Call } from "./call.ts";
import { parseCommandLine } from "./command_line.ts";
import { COMMANDS } from "./commands.ts";
import { exitCodeOf } from "./exit_code.ts";
import { helpText } from "./output/help.ts";
import type { CommandHost } from "./host.ts";
import { jsonLine } from "./output/text.ts";
import { visible } from "./output/visible_text.ts";

/**
 * The host through which all text is written, so that none can control a terminal. Only bytes pass
 * unchanged: they are a payload that the user asked for. Line breaks and tabs stay, so code
 * that puts a name into a line must call `visible` for it.
 */
function escaping(host: CommandHost): CommandHost {
  // Most output is ASCII, for which this test is much faster.
  const shown = (text: string) => /[^\t\n -~]/.test(text) ? visible(text, "\t\n") : text;
  return {
    ...host,
    out: (text) => host.out(typeof text === "string" ? shown(text) : text),
    err: (text) => host.err(shown(text)),
  };
}

/** Runs `felix ARGS` and resolves to the exit code. */
export async function runCommand(
  terminal: CommandHost,
  args: readonly string[],
): Promise<number> {
  const host = escaping(terminal);
  try {
    const parsed = parseCommandLine(COMMANDS, args);
    if ("help" in parsed) host.out(helpText(COMMANDS, parsed.help));
    else await parsed.command.run(new Call(host, parsed.args, parsed.flags));
    return 0;
  } catch (error) {
    const exit = exitCodeOf(error);
    if (exit === 0) return exit;
    const message = blameOldDeno(error) ?? (error instanceof Error ? error.message : String(error));
    // Check the raw arguments: parsing them may be what failed.
    const isForScripts = args.includes("--json");
    host.err(isForScripts ? jsonLine({ error: message, exit }) : `felix: ${visible(message)}\n`);
    return exit;
  }
}
