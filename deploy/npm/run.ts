// Runs external commands for packaging. A failure includes the command's output.

export class PackagingFailed extends Error {
  override readonly name = "PackagingFailed";
  readonly code = "packaging_failed";
}

/** Runs a command in `cwd` and returns its standard output. @throws {PackagingFailed} */
export async function run(command: string, args: readonly string[], cwd: string): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(command, { args: [...args], cwd })
    .output();
  const decoder = new TextDecoder();
  if (success) return decoder.decode(stdout);
  const output = decoder.decode(stderr) + decoder.decode(stdout);
  throw new PackagingFailed(`${command} ${args.join(" ")}: ${output}`);
}
